package io.mandate.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.keyspace.api.AuthState;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.Permission;
import io.mandate.keyspace.api.User;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GrantsTest {
    private static final List<Bytes> KEYS = Stream.of("\0", "\0\0", "a", "a\0", "a\0\0", "b", "b\0", "c", "c\0")
            .map(Bytes::utf8)
            .toList();

    private static KeyRange range(Random random) {
        Bytes key = Bytes.utf8(List.of("\0", "a", "a\0", "b", "c").get(random.nextInt(5)));
        KeyRange range =
                new KeyRange(key, random.nextInt(3) == 0 ? Bytes.EMPTY : KEYS.get(random.nextInt(KEYS.size())));
        return range.isEmpty() ? range(random) : range;
    }

    @Test
    void aRangeIsAllowedExactlyIfEachOfItsKeysIs() {
        Random random = new Random(1);
        for (int round = 0; round < 5_000; round++) {
            List<Permission> permissions = Stream.generate(
                            () -> new Permission(range(random), random.nextInt(4) > 0, true))
                    .limit(random.nextInt(5))
                    .toList();
            Grants grants = new Grants(
                    new AuthState(1, 3, Map.of("u", new User(null, 1, List.of("r"))), Map.of("r", permissions)), "u");
            KeyRange asked = range(random);
            boolean each = KEYS.stream()
                    .filter(asked::contains)
                    .allMatch(key -> permissions.stream()
                            .anyMatch(
                                    granted -> granted.reads() && granted.keys().contains(key)));
            assertThat(grants.mayRead(asked)).as("%s by %s", asked, permissions).isEqualTo(each);
        }
    }
}
