package io.mandate.verify.fuzz;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Alarm;
import io.mandate.keyspace.api.AuthChange;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Compare;
import io.mandate.keyspace.api.Comparison;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.api.LeaseCheckpoint;
import io.mandate.keyspace.api.Member;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Permission;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.RestorePlan;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.keyspace.codec.RequestCodec;
import io.mandate.keyspace.snapshot.KeyspaceSnapshot;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Requests of every kind, and the keyspace that results from them. */
final class Samples {
    private static final Bytes KEY = Bytes.utf8("a");
    private static final long LEASE = 7;

    private Samples() {}

    static List<Request> requests() {
        TxnOperation.Put leased = new TxnOperation.Put(KEY, Bytes.utf8("one"), LEASE, true, false, false);
        TxnOperation.Txn txn = new TxnOperation.Txn(
                List.of(new Compare(KeyRange.single(KEY), Compare.Target.VERSION, Compare.Relation.GREATER, 1, KEY)),
                List.of(TxnOperation.Range.latest(KeyRange.ALL), TxnOperation.Put.of(Bytes.utf8("b"), KEY)),
                List.of(new TxnOperation.Txn(List.of(), List.of(leased), List.of())));
        return Stream.concat(
                        Stream.of(
                                        new Command.LeaseGrant(LEASE, 5_000),
                                        leased,
                                        txn,
                                        new Command.Compact(3),
                                        TxnOperation.Put.of(Bytes.utf8("c"), KEY),
                                        new TxnOperation.DeleteRange(KeyRange.single(Bytes.utf8("b")), true))
                                .map(command -> new Request(command, new Request.RequestId(LEASE, serial(command)))),
                        upkeep().map(Request::of))
                .toList();
    }

    private static long serial(Command command) {
        return command.toString().length();
    }

    private static Stream<Command> upkeep() {
        return Stream.of(
                new Command.LeaseRevoke(8),
                new Command.LeaseExpire(1, List.of(new Command.Expiry(9, 1))),
                new LeaseCheckpoint(1, 1_000, List.of(LEASE), List.of(new LeaseCheckpoint.End(LEASE, 1, 9_000))),
                new Comparison.Begin(1),
                new Comparison.Report(1, 2, 3),
                new Command.PublishMember(new Member(1, "n1", List.of("http://n1:2380"), List.of("http://n1:2379"))),
                new AuthChange(AuthChange.Kind.ADD_USER, "root", "", Bytes.utf8("hash"), null),
                AuthChange.of(AuthChange.Kind.ADD_ROLE, "", "root"),
                AuthChange.of(AuthChange.Kind.GRANT_ROLE, "root", "root"),
                new AuthChange(
                        AuthChange.Kind.GRANT_PERMISSION, "", "root", null, new Permission(KeyRange.ALL, true, true)),
                AuthChange.of(AuthChange.Kind.ENABLE, "", ""),
                new Command.AuthFence(1),
                new Command.Login("root", 5, Bytes.utf8("token"), 1_000),
                new Command.RaiseRevision(100, 1_000_000),
                RestorePlan.SAFE.above(200),
                new Command.SetAlarm(new Alarm(1, Alarm.Kind.DIVERGED), true));
    }

    /** After the first of the requests. */
    static Keyspace keyspace(int requests) {
        Keyspace keyspace = new Keyspace(KeyspaceLimits.DEFAULT);
        requests().stream().limit(requests).forEach(request -> apply(keyspace, request));
        return keyspace;
    }

    static Outcome apply(Keyspace keyspace, Request request) {
        return keyspace.apply(keyspace.appliedIndex() + 1, 1, request).outcome();
    }

    static byte[] encoded(Request request) {
        ByteBuffer bytes = ByteBuffer.allocate(RequestCodec.size(request));
        RequestCodec.write(request, bytes);
        return bytes.array();
    }

    static byte[] snapshot(Keyspace keyspace) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        try (KeyspaceSnapshot snapshot = keyspace.capture()) {
            Stream.generate(snapshot::nextChunk)
                    .takeWhile(Optional::isPresent)
                    .forEach(chunk -> all.writeBytes(chunk.orElseThrow()));
        }
        return all.toByteArray();
    }
}
