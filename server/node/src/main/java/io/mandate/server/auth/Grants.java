package io.mandate.server.auth;

import io.mandate.keyspace.api.AuthState;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.Permission;
import io.mandate.keyspace.api.User;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What one user may do: the union of the permissions of all their roles. Immutable. */
public final class Grants {
    private final String user;
    private final List<String> roles;
    private final Ranges readable;
    private final Ranges writable;

    /** Collects the permissions of a user. A user who does not exist has none. */
    public Grants(AuthState auth, String user) {
        User known = auth.users().get(user);
        this.user = user;
        this.roles = known == null ? List.of() : known.roles();
        List<Permission> permissions = roles.stream()
                .flatMap(role -> auth.roles().getOrDefault(role, List.of()).stream())
                .toList();
        this.readable = new Ranges(permissions.stream().filter(Permission::reads));
        this.writable = new Ranges(permissions.stream().filter(Permission::writes));
    }

    public String user() {
        return user;
    }

    public boolean hasRole(String role) {
        return roles.contains(role);
    }

    public boolean mayRead(KeyRange keys) {
        return readable.contain(keys);
    }

    public boolean mayWrite(KeyRange keys) {
        return writable.contain(keys);
    }

    /**
     * A set of keys, stored as ranges that neither overlap nor touch, indexed by their first keys. A single key is
     * stored as a range with an explicit end.
     */
    private static final class Ranges {
        private final NavigableMap<Bytes, KeyRange> ranges = new TreeMap<>();

        Ranges(Stream<Permission> permissions) {
            permissions
                    .map(permission -> withEnd(permission.keys()))
                    .sorted(Comparator.comparing(KeyRange::key))
                    .forEachOrdered(this::append);
        }

        private static KeyRange withEnd(KeyRange keys) {
            Bytes key = keys.key();
            return keys.isSingle()
                    ? new KeyRange(key, Bytes.owning(Arrays.copyOf(key.sharedArray(), key.size() + 1)))
                    : keys;
        }

        private void append(KeyRange next) {
            KeyRange last = ranges.isEmpty() ? null : ranges.lastEntry().getValue();
            if (last == null || !(last.contains(next.key()) || last.end().equals(next.key()))) {
                ranges.put(next.key(), next);
            } else if (!reachesEndOf(last, next)) {
                ranges.put(last.key(), new KeyRange(last.key(), next.end()));
            }
        }

        private static boolean reachesEndOf(KeyRange range, KeyRange other) {
            return range.isOpenEnded() || (!other.isOpenEnded() && other.end().compareTo(range.end()) <= 0);
        }

        /** Whether all of {@code keys} are in this set. For an empty range, its start key must be in the set. */
        boolean contain(KeyRange keys) {
            Map.Entry<Bytes, KeyRange> floor = ranges.floorEntry(keys.key());
            return floor != null && floor.getValue().contains(keys.key()) && reachesEndOf(floor.getValue(), keys);
        }
    }
}
