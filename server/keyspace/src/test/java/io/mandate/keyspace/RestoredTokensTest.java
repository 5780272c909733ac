package io.mandate.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.RestorePlan;
import io.mandate.keyspace.api.RevisionClock;
import io.mandate.keyspace.codec.RequestCodec;
import io.mandate.keyspace.snapshot.KeyspaceSnapshot;
import io.mandate.keyspace.snapshot.KeyspaceSnapshotReader;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * E1 over random sequences of writes at the highest allowed rate, backups, restores of any backup, forced clusters and
 * moves from other stores. {@code -Drestore.seeds} runs more of them.
 */
class RestoredTokensTest {
    private static final int SEEDS = Integer.getInteger("restore.seeds", 30);
    private static final int SEEDS_LONG = 150;
    private static final int STEPS = 30;
    private static final long START_MICROS =
            TimeUnit.SECONDS.toMicros(Instant.parse("2026-06-01T00:00:00Z").getEpochSecond());

    /** What has happened to a store before, or may happen beside its restores. */
    private enum Kind {
        PLAIN,
        RESTORED_BY_THE_RELEASE,
        RAISED_BEYOND_THE_CLOCK
    }

    /** @param leaps how often revisions had leapt ahead of the clock when it was saved */
    private record Saved(List<byte[]> groups, long micros, int leaps) {}

    private static final class Lives {
        private final SplittableRandom random;
        private final Kind kind;
        private final boolean byOldRule;
        private final List<Saved> backups = new ArrayList<>();
        private final List<String> violations = new ArrayList<>();
        private final long[] tokens;
        private List<Keyspace> groups = new ArrayList<>();

        /** What a member that lags has. */
        private Saved survivor;

        private long nowMicros = START_MICROS;
        private int leaps;
        private long leases;

        Lives(long seed, Kind kind, boolean byOldRule) {
            this.random = new SplittableRandom(seed);
            this.kind = kind;
            this.byOldRule = byOldRule;
            this.tokens = new long[1 + random.nextInt(3)];
            while (groups.size() < tokens.length) {
                groups.add(new Keyspace(KeyspaceLimits.DEFAULT));
            }
            this.survivor = save();
            backups.add(survivor);
        }

        Lives run() {
            for (int i = kind == Kind.RESTORED_BY_THE_RELEASE ? 1 + random.nextInt(5) : 0; i > 0; i--) {
                write();
                leaps = 1;
                recover(anyBackup(), RestorePlan.SAFE);
                backups.add(save());
            }
            write();
            violations.clear(); // the release's own
            restore(anyBackup());
            for (int step = 0; step < STEPS; step++) {
                switch (random.nextInt(7)) {
                    case 0 -> nowMicros += random.nextLong(1L << random.nextInt(46));
                    case 1 -> backups.add(save());
                    case 2 -> survivor = save();
                    case 3 -> raise();
                    case 4 -> restore(new Saved(survivor.groups(), nowMicros, survivor.leaps()));
                    default -> restore(anyBackup());
                }
                write();
            }
            return this;
        }

        private Saved anyBackup() {
            return backups.get(random.nextInt(backups.size()));
        }

        /** Each write is a token, and takes the least time that the rule allows. */
        private void write() {
            for (int i = 1 + random.nextInt(8); i > 0; i--) {
                nowMicros += RevisionClock.MICROS_PER_REVISION;
                for (int group = 0; group < tokens.length; group++) {
                    Keyspace keyspace = groups.get(group);
                    apply(keyspace, new Command.LeaseGrant(++leases, 1_000));
                    long token = apply(keyspace, Store.put("candidate" + leases, "", leases));
                    if (token <= tokens[group]) {
                        violations.add("group " + group + " gave " + token + " after " + tokens[group]);
                    }
                    tokens[group] = Math.max(tokens[group], token);
                }
            }
        }

        private void raise() {
            boolean beyond = kind == Kind.RAISED_BEYOND_THE_CLOCK;
            int group = random.nextInt(tokens.length);
            long above = random.nextLong(beyond ? 1L << (40 + random.nextInt(16)) : 1_000_000_000);
            apply(groups.get(group), new Command.RaiseRevision(above, nowMicros));
            tokens[group] = Math.max(tokens[group], above);
            leaps += beyond ? 1 : 0;
        }

        /** The operator names the largest token only where the manual demands it: for a backup from before a leap. */
        private void restore(Saved backup) {
            RestorePlan restorePlan =
                    new RestorePlan(RestorePlan.BY_CLOCK, random.nextBoolean(), random.nextInt(4) == 0);
            if (!byOldRule) {
                restorePlan = restorePlan.from(backup.micros());
                if (backup.leaps() < leaps) {
                    restorePlan = restorePlan.above(largestToken());
                }
            }
            recover(backup, restorePlan);
            leaps += kind == Kind.RAISED_BEYOND_THE_CLOCK && restorePlan.aboveToken() > 0 ? 1 : 0;
        }

        private void recover(Saved backup, RestorePlan restorePlan) {
            groups = backup.groups().stream().map(RestoredTokensTest::load).toList();
            groups.forEach(group -> apply(group, restorePlan));
            survivor = save();
            groups = survivor.groups().stream().map(RestoredTokensTest::load).toList();
            nowMicros += RevisionClock.MICROS_PER_REVISION;
            long takenMicros = nowMicros;
            nowMicros += RevisionClock.MICROS_PER_REVISION
                    * groups.stream().mapToLong(Keyspace::leaseCount).max().orElseThrow();
            groups.forEach(group -> apply(group, new Command.FinishRestore(takenMicros)));
        }

        private Saved save() {
            return new Saved(groups.stream().map(RestoredTokensTest::bytesOf).toList(), nowMicros, leaps);
        }

        long largestToken() {
            return Arrays.stream(tokens).max().orElseThrow();
        }
    }

    /** Through the codec, as from a log. */
    private static long apply(Keyspace keyspace, Command command) {
        ByteBuffer bytes = ByteBuffer.allocate(RequestCodec.size(Request.of(command)));
        RequestCodec.write(Request.of(command), bytes);
        return keyspace.apply(keyspace.appliedIndex() + 1, 1, RequestCodec.read(bytes.flip()))
                .outcome()
                .revision();
    }

    private static byte[] bytesOf(Keyspace keyspace) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (KeyspaceSnapshot snapshot = keyspace.capture()) {
            for (Optional<byte[]> chunk = snapshot.nextChunk(); chunk.isPresent(); chunk = snapshot.nextChunk()) {
                bytes.writeBytes(chunk.get());
            }
        }
        return bytes.toByteArray();
    }

    private static Keyspace load(byte[] bytes) {
        KeyspaceSnapshotReader reader = new KeyspaceSnapshotReader(KeyspaceLimits.DEFAULT);
        reader.accept(ByteBuffer.wrap(bytes));
        return Keyspace.restore(reader);
    }

    private static void check(Kind kind, long tokensBelow, int seeds) {
        for (long seed = 0; seed < seeds; seed++) {
            Lives lives = new Lives(seed, kind, false).run();
            assertThat(lives.violations).as("seed %d", seed).isEmpty();
            assertThat(lives.largestToken()).as("seed %d", seed).isLessThan(tokensBelow);
        }
    }

    @Test
    void tokensGrowAndKeepToFourteenDigits() {
        check(Kind.PLAIN, RevisionClock.WIDE, SEEDS);
    }

    @Test
    void tokensOfAStoreThatTheReleaseRestoredGrowAndStayExactInJavaScript() {
        check(Kind.RESTORED_BY_THE_RELEASE, 1L << 53, SEEDS);
    }

    @Test
    void tokensGrowAfterAMoveFromAStoreThatIsAheadOfTheClock() {
        check(Kind.RAISED_BEYOND_THE_CLOCK, RevisionClock.ABOVE_MAX, SEEDS);
    }

    @Test
    @Tag("long")
    void tokensGrowForManySeeds() {
        check(Kind.PLAIN, RevisionClock.WIDE, SEEDS_LONG);
        check(Kind.RESTORED_BY_THE_RELEASE, 1L << 53, SEEDS_LONG);
        check(Kind.RAISED_BEYOND_THE_CLOCK, RevisionClock.ABOVE_MAX, SEEDS_LONG);
    }

    @Test
    void theRuleWithALeastStepIsCaught() {
        assertThat(LongStream.range(0, 10)
                        .filter(seed -> !new Lives(seed, Kind.PLAIN, true)
                                .run()
                                .violations
                                .isEmpty()))
                .hasSizeGreaterThan(5);
    }

    @Test
    void aRestoreHasFourteenDigitsAtMostFor30Years() {
        long micros =
                TimeUnit.SECONDS.toMicros(Instant.parse("2056-01-01T00:00:00Z").getEpochSecond());
        assertThat(RevisionClock.INITIAL.revisionAfterRestore(1, micros)).isLessThan(RevisionClock.WIDE);
    }

    @Test
    void aRestoreOfTheReleaseLeavesNothingThatTheReleaseLacks() {
        Keyspace keyspace = new Keyspace(KeyspaceLimits.DEFAULT);
        apply(keyspace, RestorePlan.SAFE);
        assertThat(apply(keyspace, new Command.FinishRestore(START_MICROS))).isEqualTo(START_MICROS);
        apply(keyspace, RestorePlan.SAFE);
        assertThat(apply(keyspace, new Command.FinishRestore(START_MICROS))).isEqualTo(START_MICROS + 10_000_000_000L);
        assertThat(keyspace.revisionClock()).isEqualTo(RevisionClock.INITIAL);
    }

    @Test
    void anExactBumpBeyondTheClockIsKnownToLaterRestores() {
        Keyspace keyspace = new Keyspace(KeyspaceLimits.DEFAULT);
        apply(keyspace, new RestorePlan(RevisionClock.WIDE / 2, false, false).from(START_MICROS));
        long bumped = apply(keyspace, new Command.FinishRestore(START_MICROS));
        assertThat(bumped).isEqualTo(RevisionClock.WIDE / 2 + 1);
        apply(keyspace, RestorePlan.SAFE.from(START_MICROS));
        assertThat(apply(keyspace, new Command.FinishRestore(START_MICROS + 1_000_000)))
                .isBetween(bumped + 100_000, RevisionClock.WIDE);
    }
}
