package io.mandate.outbox.internal.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.internal.jdbc.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.LongStream;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Seeded attempts claim, renew, freeze, fail and complete in any order, on the real statements and a clock of the test.
 * {@code -Doutbox.seeds} sets how many runs there are.
 */
class ClaimSimulationTest {
    private static final int MESSAGES = 20;
    private static final long LEASE_MILLIS = 1_000;
    private static final Duration KEYS_KEPT = Duration.ofSeconds(5);
    private static final Outcomes.Next RETRY = new Outcomes.Next(State.RETRY, Duration.ZERO, true, false, null);

    static LongStream seeds() {
        return LongStream.range(0, Long.getLong("outbox.seeds", 30));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void eachMessageIsFinishedOnceByItsLastAttemptAndNoLeaseEndsEarly(long seed) throws SQLException {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:");
        try (Connection connection = database.getConnection()) {
            new Run(new Table(database, connection, true, "CAST(@now AS BIGINT)"), connection, new Random(seed))
                    .toItsEnd();
        }
    }

    private static final class Run {
        private final Table table;
        private final Connection connection;
        private final Random random;
        private final Outcomes outcomes;
        private final Claims claims;
        private final Leases leases;

        /** The attempts that have yet to report, each with the end of its lease. */
        private final SequencedMap<Claim, Long> open = new LinkedHashMap<>();

        private final Map<String, Claim> owners = new HashMap<>();
        private final Map<String, Integer> lastAttempts = new HashMap<>();
        private final Set<String> finished = new HashSet<>();
        private final Set<Claim> wasLate = new HashSet<>();
        private long now;

        Run(Table table, Connection connection, Random random) {
            this.table = table;
            this.connection = connection;
            this.random = random;
            this.outcomes = new Outcomes(table);
            this.claims = new Claims(table, outcomes, Duration.ofMillis(LEASE_MILLIS));
            this.leases = new Leases(table, outcomes, Duration.ofMillis(LEASE_MILLIS), KEYS_KEPT);
        }

        void toItsEnd() throws SQLException {
            pass(1);
            for (int number = 0; number < MESSAGES; number++) {
                new Sends(table, KEYS_KEPT)
                        .add(
                                connection,
                                "mail",
                                "{}",
                                random.nextBoolean() ? "key" + number : null,
                                random.nextInt(2_000));
            }
            for (int step = 0; step < 20_000 && (finished.size() < MESSAGES || !open.isEmpty()); step++) {
                switch (random.nextInt(open.isEmpty() ? 3 : 6)) {
                    case 0 -> claim();
                    case 1 -> pass(random.nextInt(700));
                    case 2 -> takeBack();
                    case 3 -> renew(any());
                    default -> report(any());
                }
            }
            pass(10_000);
            leases.purge(connection);
            assertThat(finished).hasSize(MESSAGES);
            assertThat(Sql.of("SELECT COUNT(*) FROM mandate_outbox").number(connection))
                    .isZero();
        }

        private Claim any() {
            return List.copyOf(open.keySet()).get(random.nextInt(open.size()));
        }

        private void pass(long millis) throws SQLException {
            now += millis;
            Sql.of("SET @now = " + now).write(connection, Sql.UNTIMED);
        }

        private void claim() throws SQLException {
            Claims.Wanted wanted = new Claims.Wanted(
                    "mail",
                    random.nextBoolean() ? State.FRESH : State.RETRY,
                    1 + random.nextInt(3),
                    0,
                    random.nextInt(2),
                    random.nextBoolean());
            for (Claim claim : claims.claim(connection, wanted, List.of()).claims()) {
                assertThat(finished).doesNotContain(claim.id());
                assertThat(owners.put(claim.id(), claim)).as("the former owner").isNull();
                assertThat(claim.attempt()).isEqualTo(lastAttempts.merge(claim.id(), 1, Integer::sum));
                open.put(claim, now + LEASE_MILLIS);
            }
        }

        private void renew(Claim claim) throws SQLException {
            leases.renew(connection, claim);
            open.put(claim, now + LEASE_MILLIS);
        }

        private void takeBack() throws SQLException {
            for (Claim lost : leases.expired(connection)) {
                assertThat(leases.takeBack(connection, lost, RETRY)).isTrue();
                owners.remove(lost.id());
            }
            assertThat(Set.copyOf(owners.values()))
                    .as("the attempts that own a message")
                    .allMatch(owner -> open.getOrDefault(owner, 0L) > now);
            assertThat(open)
                    .allSatisfy((claim, end) -> assertThat(end <= now || isOwner(claim) || wasLate.contains(claim))
                            .as("%s has kept its lease", claim)
                            .isTrue());
            open.keySet().stream().filter(claim -> !isOwner(claim)).forEach(wasLate::add);
            leases.purge(connection);
        }

        private boolean isOwner(Claim claim) {
            return claim.equals(owners.get(claim.id()));
        }

        private void report(Claim claim) throws SQLException {
            boolean isOwner = isOwner(claim);
            switch (random.nextInt(3)) {
                case 0 -> outcomes.put(connection, claim, RETRY);
                case 1 -> {
                    assertThat(outcomes.complete(connection, claim))
                            .as("the fence admits %s", claim)
                            .isEqualTo(isOwner);
                    if (isOwner) {
                        assertThat(finished.add(claim.id())).isTrue();
                    }
                }
                default -> {
                    outcomes.finish(connection, List.of(claim));
                    if (lastAttempts.getOrDefault(claim.id(), 0) == claim.attempt()) {
                        assertThat(finished.add(claim.id())).isTrue();
                    }
                }
            }
            open.remove(claim);
            owners.remove(claim.id(), claim);
        }
    }
}
