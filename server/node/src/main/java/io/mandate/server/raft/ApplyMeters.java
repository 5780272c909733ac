package io.mandate.server.raft;

import io.mandate.keyspace.api.Applied;
import io.mandate.keyspace.api.AuthChange;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Comparison;
import io.mandate.keyspace.api.Event;
import io.mandate.keyspace.api.KeyValue;
import io.mandate.keyspace.api.LeaseCheckpoint;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.RestorePlan;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.server.meter.Histogram;
import io.mandate.server.meter.OperationCount;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;

/** Metrics of applied commands. Written by the thread that applies, read by any. */
public final class ApplyMeters {
    /** etcd's threshold of its warning for a slow apply. */
    private static final long SLOW_NANOS = 100_000_000;

    private static final List<String> ETCD_OPERATIONS = List.of(
            "Put",
            "DeleteRange",
            "Txn",
            "Compaction",
            "LeaseGrant",
            "LeaseRevoke",
            "LeaseCheckpoint",
            "HashKV",
            "Alarm",
            "ClusterMemberAttrSet",
            "AuthChange",
            "Authenticate",
            "Recovery");

    /** A kind of command, and whether it succeeded. */
    public record CommandKind(String operation, boolean success) {}

    private final OperationCount operations = new OperationCount();
    private final LongAdder putBytes = new LongAdder();
    private final LongAdder slow = new LongAdder();
    private final LongAdder leasesGranted = new LongAdder();
    private final LongAdder leasesEnded = new LongAdder();
    private final LongAdder leasesExpired = new LongAdder();
    private final Histogram leaseSeconds = Histogram.exponential(1, 2, 24);
    private final Map<String, Histogram> succeeded = histogramsByOperation();
    private final Map<String, Histogram> refused = histogramsByOperation();

    public ApplyMeters() {}

    private static Map<String, Histogram> histogramsByOperation() {
        return ETCD_OPERATIONS.stream()
                .collect(Collectors.toMap(operation -> operation, operation -> Histogram.exponential(0.0001, 2, 20)));
    }

    public void applied(Command command, Applied applied, long nanos) {
        if (nanos > SLOW_NANOS) {
            slow.increment();
        }
        Map<String, Histogram> durations = applied.outcome() instanceof Outcome.Refused ? refused : succeeded;
        Objects.requireNonNull(durations.get(etcdOperation(command))).observeNanos(nanos);
        if (!isRepeated(applied)) {
            operations.add(applied.outcome());
        }
        if (applied.omitted() != null) {
            putBytes.add(applied.omitted().putBytes());
        }
        for (Event event : applied.events()) {
            KeyValue keyValue = event.keyValue();
            if (event.type() == Event.Type.PUT) {
                putBytes.add(keyValue.key().size() + (long) keyValue.value().size());
            }
        }
        for (Applied.LeaseChange change : applied.leaseChanges()) {
            if (change instanceof Applied.LeaseStarted started) {
                leasesGranted.increment();
                leaseSeconds.observe(started.lease().ttlMillis() / 1e3);
            } else {
                leasesEnded.increment();
                leasesExpired.add(command instanceof Command.LeaseExpire ? 1 : 0);
            }
        }
    }

    /** Whether this is the kept response to a repeated request, whose writes were counted at its first application. */
    private static boolean isRepeated(Applied applied) {
        return applied.events().isEmpty() && applied.omitted() == null && wrote(applied.outcome());
    }

    private static boolean wrote(Outcome outcome) {
        return outcome instanceof Outcome.Written
                || (outcome instanceof Outcome.Deleted deleted && deleted.count() > 0)
                || (outcome instanceof Outcome.Decided decided
                        && decided.outcomes().stream().anyMatch(ApplyMeters::wrote));
    }

    public OperationCount operations() {
        return operations;
    }

    /** The size of all keys and values put, in bytes. */
    public long putBytes() {
        return putBytes.sum();
    }

    public long slow() {
        return slow.sum();
    }

    public long leasesGranted() {
        return leasesGranted.sum();
    }

    /** Leases that were revoked or expired. */
    public long leasesEnded() {
        return leasesEnded.sum();
    }

    public long leasesExpired() {
        return leasesExpired.sum();
    }

    /** The TTLs that were granted, in seconds. */
    public Histogram leaseSeconds() {
        return leaseSeconds;
    }

    /** The durations of applying commands, in seconds, by kind. */
    public Map<CommandKind, Histogram> durations() {
        Map<CommandKind, Histogram> all = new HashMap<>();
        succeeded.forEach((operation, histogram) -> all.put(new CommandKind(operation, true), histogram));
        refused.forEach((operation, histogram) -> all.put(new CommandKind(operation, false), histogram));
        return all;
    }

    /** An expiry is counted as a revocation, because in etcd the leader revokes expired leases. */
    private static String etcdOperation(Command command) {
        return switch (command) {
            case TxnOperation.Put _ -> "Put";
            case TxnOperation.DeleteRange _ -> "DeleteRange";
            case TxnOperation.Txn _ -> "Txn";
            case Command.Compact _ -> "Compaction";
            case Command.LeaseGrant _ -> "LeaseGrant";
            case Command.LeaseRevoke _, Command.LeaseExpire _ -> "LeaseRevoke";
            case LeaseCheckpoint _ -> "LeaseCheckpoint";
            case Comparison _ -> "HashKV";
            case Command.SetAlarm _ -> "Alarm";
            case Command.PublishMember _ -> "ClusterMemberAttrSet";
            case AuthChange _, Command.AuthFence _ -> "AuthChange";
            case Command.Login _ -> "Authenticate";
            case Command.RaiseRevision _, RestorePlan _, Command.FinishRestore _ -> "Recovery";
        };
    }
}
