package io.mandate.server.etcd.call;

import com.google.protobuf.ByteString;
import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.server.auth.Grants;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * The permissions that a request needs while authentication is enabled. Root meets every requirement, and an
 * unauthenticated client meets none. The rules are etcd's.
 */
public record Requirement(Kind kind, BiPredicate<Grants, Keyspace> rule) {
    public static final Requirement ANY_USER = new Requirement(Kind.KEYS, (grants, keyspace) -> true);
    public static final Requirement ROOT = rootOr(grants -> false);

    /** The ids of leases are told only to those who may read all keys on them. */
    public static final Requirement LIST_LEASES = new Requirement(
            Kind.KEYS,
            (grants, keyspace) ->
                    keyspace.leases().stream().allMatch(lease -> allKeysOf(lease.id(), keyspace, grants::mayRead)));

    /** What a rule looks at. */
    public enum Kind {
        KEYS,
        /** The keys on a lease, so the local keyspace must be up to date. */
        LEASE,
        ADMINISTRATION
    }

    /**
     * A requirement that root meets, and also a user for whom {@code own} holds. It lets users read their own settings.
     */
    public static Requirement rootOr(Predicate<Grants> own) {
        return new Requirement(Kind.ADMINISTRATION, (grants, keyspace) -> own.test(grants));
    }

    public static Requirement read(KeyRange keys) {
        return new Requirement(Kind.KEYS, (grants, keyspace) -> grants.mayRead(keys));
    }

    public static Requirement readAll(List<ByteString> keys) {
        return new Requirement(
                Kind.KEYS,
                (grants, keyspace) -> keys.stream()
                        .allMatch(key -> grants.mayRead(KeyRange.single(Bytes.owning(key.toByteArray())))));
    }

    /**
     * Renewing needs write permission for all keys of the lease. The possibly stale local replica is enough: a renewal
     * must not wait, and a wrongly allowed one destroys nothing.
     */
    public static Requirement renewLease(long leaseId) {
        return new Requirement(Kind.KEYS, (grants, keyspace) -> allKeysOf(leaseId, keyspace, grants::mayWrite));
    }

    /** All compares and all branches count, whichever would be taken. */
    public static Requirement of(TxnOperation operation) {
        return new Uses().add(operation).requirement();
    }

    /**
     * The requirement for a write. Every command other than an operation on keys, a grant or a revocation of a lease
     * requires root. A request id requires the permission to write to the lease that is its session.
     */
    static Requirement of(Request request) {
        Uses uses = new Uses();
        if (request.command() instanceof TxnOperation operation) {
            uses.add(operation);
        } else if (request.command() instanceof Command.LeaseRevoke revoke) {
            uses.leases.add(revoke.leaseId());
        } else if (!(request.command() instanceof Command.LeaseGrant)) {
            return ROOT;
        }
        if (request.id() != null) {
            uses.leases.add(request.id().sessionId());
        }
        return uses.requirement();
    }

    private static boolean allKeysOf(long leaseId, Keyspace keyspace, Predicate<KeyRange> allowed) {
        return keyspace.keysOf(leaseId).stream().map(KeyRange::single).allMatch(allowed);
    }

    /** Collects what operations read and write. */
    private static final class Uses {
        private final List<KeyRange> reads = new ArrayList<>();
        private final List<KeyRange> writes = new ArrayList<>();
        private final Set<Long> leases = new HashSet<>();

        Uses add(TxnOperation operation) {
            switch (operation) {
                case TxnOperation.Range range -> reads.add(range.keys());
                case TxnOperation.Put put -> {
                    if (put.leaseId() != 0) {
                        leases.add(put.leaseId());
                    }
                    write(KeyRange.single(put.key()), put.previousKeyValue());
                }
                case TxnOperation.DeleteRange(KeyRange keys, boolean returnsPrevious) -> write(keys, returnsPrevious);
                case TxnOperation.Txn txn -> {
                    txn.compares().forEach(compare -> reads.add(compare.keys()));
                    txn.success().forEach(this::add);
                    txn.failure().forEach(this::add);
                }
            }
            return this;
        }

        Requirement requirement() {
            return new Requirement(
                    leases.isEmpty() ? Kind.KEYS : Kind.LEASE,
                    (grants, keyspace) -> reads.stream().allMatch(grants::mayRead)
                            && writes.stream().allMatch(grants::mayWrite)
                            && leases.stream().allMatch(lease -> allKeysOf(lease, keyspace, grants::mayWrite)));
        }

        private void write(KeyRange keys, boolean returnsPrevious) {
            writes.add(keys);
            if (returnsPrevious) {
                reads.add(keys);
            }
        }
    }
}
