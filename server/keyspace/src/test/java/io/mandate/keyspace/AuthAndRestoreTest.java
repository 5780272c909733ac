package io.mandate.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.keyspace.api.Alarm;
import io.mandate.keyspace.api.AuthChange;
import io.mandate.keyspace.api.AuthChange.Kind;
import io.mandate.keyspace.api.AuthState;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Outcome.Refused.Reason;
import io.mandate.keyspace.api.Permission;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.RestorePlan;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.keyspace.codec.RequestCodec;
import io.mandate.keyspace.snapshot.KeyspaceSnapshot;
import io.mandate.keyspace.snapshot.KeyspaceSnapshotReader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each request goes through its encoding, and the keyspace through a snapshot after it. */
class AuthAndRestoreTest {
    private static final Bytes KEY = Bytes.utf8("k");
    private static final TxnOperation.Put PUT = new TxnOperation.Put(KEY, KEY, 5, false, false, false);
    private static final long NOW_MICROS = 1_800_000_000_000_000L;

    private Keyspace keyspace = new Keyspace(KeyspaceLimits.DEFAULT);

    private Outcome apply(Request request) {
        ByteBuffer bytes = ByteBuffer.allocate(RequestCodec.size(request));
        RequestCodec.write(request, bytes);
        assertThat(RequestCodec.read(bytes.flip())).isEqualTo(request);
        Outcome outcome = keyspace.apply(1, 1, request).outcome();
        AuthState auth = keyspace.auth();
        KeyspaceSnapshotReader reader = new KeyspaceSnapshotReader(KeyspaceLimits.DEFAULT);
        try (KeyspaceSnapshot snapshot = keyspace.capture()) {
            Stream.generate(snapshot::nextChunk)
                    .takeWhile(Optional::isPresent)
                    .forEach(chunk -> reader.accept(ByteBuffer.wrap(chunk.get())));
        }
        keyspace = Keyspace.restore(reader);
        assertThat(keyspace.auth()).isEqualTo(auth);
        return outcome;
    }

    private Outcome apply(Command command) {
        return apply(Request.of(command));
    }

    @BeforeEach
    void grantLease() {
        apply(new Command.LeaseGrant(5, 1_000));
    }

    @Test
    void aRequestFromBeforeAuthenticationIsRefusedAndCanComeBackWithItsId() {
        apply(new AuthChange(Kind.ADD_USER, "root", "", KEY, null));
        apply(AuthChange.of(Kind.GRANT_ROLE, "root", "root"));
        long before = keyspace.auth().version();
        apply(AuthChange.of(Kind.ENABLE, "", ""));
        apply(new Command.AuthFence(0));
        long now = keyspace.auth().version();
        apply(new Command.Login("root", now, KEY, 9));

        Request.RequestId id = new Request.RequestId(5, 1, 77);
        assertThat(apply(new Request(PUT, id, before))).isEqualTo(new Outcome.Refused(1, Reason.STALE_AUTH));
        assertThat(List.of(apply(new Request(PUT, id, now)), apply(new Request(PUT, id, now))))
                .containsOnly(new Outcome.Written(2, null));
        assertThat(apply(new Request(PUT, new Request.RequestId(5, 1, 78), now)))
                .isEqualTo(new Outcome.Refused(2, Reason.REQUEST_FORGOTTEN));
    }

    @Test
    void aGrantReplacesThatOfItsRangeAlsoBesideOneWithTheSameFirstKey() {
        Permission single = new Permission(KeyRange.single(KEY), true, false);
        Permission lowered = new Permission(KeyRange.prefix(KEY), true, false);
        apply(AuthChange.of(Kind.ADD_ROLE, "", "r"));
        Stream.of(single, new Permission(KeyRange.prefix(KEY), true, true), lowered)
                .forEach(permission -> apply(new AuthChange(Kind.GRANT_PERMISSION, "", "r", null, permission)));
        assertThat(keyspace.auth().roles().get("r")).containsExactly(single, lowered);
        assertThat(apply(AuthChange.of(Kind.ADD_ROLE, "", "r".repeat(AuthState.NAME_CHARS_MAX + 1))))
                .isEqualTo(new Outcome.Refused(1, Reason.AUTH_LIMIT));
    }

    @Test
    void aRestoreLeapsToTheClockOnceAndEndsLeasesAfterwards() {
        apply(PUT);
        apply(new Command.SetAlarm(new Alarm(1, Alarm.Kind.CORRUPT), true));
        apply(RestorePlan.SAFE);
        assertThat(keyspace.isRestoring()).isTrue();
        apply(new Command.FinishRestore(NOW_MICROS));
        apply(new Command.FinishRestore(2 * NOW_MICROS));
        assertThat(keyspace.isRestoring()).isFalse();
        assertThat(keyspace.revision()).isEqualTo(NOW_MICROS + 1);
        assertThat(keyspace.leases()).isEmpty();

        apply(RestorePlan.SAFE);
        assertThat(apply(new Command.FinishRestore(0)).revision())
                .as("with a clock in 1970")
                .isGreaterThan(NOW_MICROS + 1_000_000_000);
    }

    @Test
    void aRestoreCanBeEtcds() {
        apply(PUT);
        apply(new RestorePlan(1_000, true, true));
        apply(new Command.FinishRestore(NOW_MICROS));
        assertThat(List.of(keyspace.revision(), keyspace.compactedRevision())).containsOnly(1_002L);
        assertThat(keyspace.keysOf(5)).containsExactly(KEY);
    }
}
