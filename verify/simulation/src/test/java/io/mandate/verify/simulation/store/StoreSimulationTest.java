package io.mandate.verify.simulation.store;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.mandate.raft.RaftOptions;
import io.mandate.verify.simulation.MutatedSimulation;
import io.mandate.verify.simulation.store.StoreSimulation.Result;
import java.util.EnumSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import net.bytebuddy.asm.Advice;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/**
 * The invariants of the store over many seeds. A failure names the command that replays its seed;
 * {@code -Dsimulation.seed} and {@code -Dstore.seeds} choose other seeds.
 */
@Tag("integration")
class StoreSimulationTest {
    private static final long FIRST_SEED = Long.getLong("simulation.seed", 1);
    private static final long SEEDS = Long.getLong("store.seeds", 70);
    private static final long SEEDS_WITH_COMMON_FAULTS = 70;
    private static final EnumSet<Fault> RARE = EnumSet.of(Fault.SCRUBBED_DISKS, Fault.GIVEN_UP_MEMBERS);

    private static final long SEEDS_MORE = 10_000;
    private static final long SEEDS_PER_LINE = 10_000;
    private static final long SEEDS_PER_MISTAKE = 2_000;
    private static final long SEEDS_WITH_LITTLE_MEMORY = 500;

    private static final Logger SERVER = (Logger) LoggerFactory.getLogger("io.mandate.server");
    private static final Level LEVEL = SERVER.getLevel();

    /** Otherwise thousands of power failures would be logged. */
    @BeforeAll
    static void disableLogging() {
        SERVER.setLevel(Level.OFF);
    }

    @AfterAll
    static void restoreLogging() {
        SERVER.setLevel(LEVEL);
    }

    @Test
    void invariantsHold() {
        requireInvariants(FIRST_SEED, SEEDS);
    }

    @Test
    @Tag("long")
    void invariantsHoldForMoreSeeds() {
        requireInvariants(1, SEEDS_MORE);
    }

    private static void requireInvariants(long first, long seeds) {
        AtomicLong done = new AtomicLong();
        Result all = LongStream.range(first, first + seeds)
                .parallel()
                .mapToObj(seed -> {
                    Result result = run(seed);
                    sayProgress(done.incrementAndGet(), seeds);
                    return result;
                })
                .reduce(Result.NOTHING, Result::plus);
        System.out.printf("%,d seeds: %s%n", seeds, all);
        assertThat(all.acknowledged()).as("acknowledged writes").isGreaterThan(50 * seeds);
        assertThat(all.terms()).as("terms").isGreaterThan(2 * seeds);
        assertThat(all.leases()).as("leases that ended").isGreaterThan(seeds);
        assertThat(all.snapshots()).as("snapshots of leaders").isGreaterThan(seeds / 100);
        assertThat(all.excused().values().stream().mapToLong(count -> count).sum())
                .as("excused seeds")
                .isLessThanOrEqualTo(1 + seeds / 20);
        if (seeds >= SEEDS_WITH_COMMON_FAULTS) {
            assertThat(all.faults().keySet())
                    .as("faults that took effect")
                    .containsAll(seeds >= SEEDS_MORE ? EnumSet.allOf(Fault.class) : EnumSet.complementOf(RARE));
        }
    }

    @Test
    void aNodeThatKeepsRunningHealsItsFlippedBits() {
        assertThat(seedsOf(Profile.DAMAGE, 1)
                        .limit(SEEDS_PER_MISTAKE)
                        .anyMatch(seed -> run(seed).faults().containsKey(Fault.SCRUBBED_DISKS)))
                .isTrue();
    }

    /** The second of two new members first receives entries in which the first is no member yet. */
    @Test
    void aNewMemberKeepsItsConnectionsWhileItCatchesUp() {
        assertThat(run(165).faults()).containsEntry(Fault.REPLACED_DISKS, 2L);
    }

    private static void sayProgress(long done, long seeds) {
        if (done % SEEDS_PER_LINE == 0) {
            System.out.printf("%,d of %,d seeds%n", done, seeds);
        }
    }

    private static Result run(long seed) {
        Result result;
        try {
            result = new StoreSimulation(seed).run();
        } catch (RuntimeException | Error failure) {
            throw new AssertionError("./dev seed store " + seed, failure);
        }
        assertThat(result.violation()).as("./dev seed store " + seed).isNull();
        return result;
    }

    /**
     * Members that are behind, and entries that are applied late, are then read from the log. Slow disks keep the usual
     * size of a message, which is also that of a read: with 500 bytes for each slow read, a member never catches up.
     */
    @Test
    @Tag("long")
    void invariantsHoldWithLittleMemory() {
        MutatedSimulation small = withOptions(SmallMessagesAndLittleMemory.class);
        MutatedSimulation usual = withOptions(LittleMemory.class);
        for (long seed = 1; seed <= SEEDS_WITH_LITTLE_MEMORY; seed++) {
            MutatedSimulation simulation = Profile.of(seed) == Profile.SLOWNESS ? usual : small;
            assertThat(simulation.run(seed)).as("seed " + seed).isEmpty();
        }
    }

    private static MutatedSimulation withOptions(Class<?> advice) {
        return new MutatedSimulation(StoreSimulation.class, "io.mandate.raft.RaftOptions", "of", advice);
    }

    private static final class LittleMemory {
        private LittleMemory() {}

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable")
        static void returned(@Advice.Return(readOnly = false) RaftOptions options) {
            options = new RaftOptions(
                    options.electionTimeoutNanos(),
                    options.heartbeatNanos(),
                    options.candidateOffset(),
                    options.messageBytesMax(),
                    2_000,
                    1_000,
                    options.uncommittedBytesMax());
        }
    }

    private static final class SmallMessagesAndLittleMemory {
        private SmallMessagesAndLittleMemory() {}

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable")
        static void returned(@Advice.Return(readOnly = false) RaftOptions options) {
            options = new RaftOptions(
                    options.electionTimeoutNanos(),
                    options.heartbeatNanos(),
                    options.candidateOffset(),
                    500,
                    2_000,
                    1_000,
                    options.uncommittedBytesMax());
        }
    }

    @Test
    void oneSeedGivesOneTranscript() {
        requireOneTranscript(4711);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void oneSeedGivesOneTranscriptInEachProfile(Profile profile) {
        seedsOf(profile, 1).limit(3).forEach(StoreSimulationTest::requireOneTranscript);
    }

    private static void requireOneTranscript(long seed) {
        StringBuilder first = new StringBuilder();
        StringBuilder second = new StringBuilder();
        new StoreSimulation(seed, line -> first.append(line).append('\n')).run();
        new StoreSimulation(seed, line -> second.append(line).append('\n')).run();
        assertThat(second.toString()).isEqualTo(first.toString()).contains(" -> revision ");
    }

    private static LongStream seedsOf(Profile profile, long first) {
        return LongStream.iterate(first, seed -> seed + 1).filter(seed -> Profile.of(seed) == profile);
    }

    /** Any change of the code may change what a seed does. The search then takes the place of the known seed. */
    @ParameterizedTest
    @EnumSource
    @Tag("long")
    @Tag("mistakes")
    void eachMistakeBreaksItsInvariant(PlantedStoreMistake mistake) {
        MutatedSimulation simulation = mistake.simulation();
        if (!simulation.run(mistake.knownSeed).orElse("").matches(mistake.violated)) {
            search(mistake, simulation);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void eachMistakeIsFoundFromTheFirstSeed(PlantedStoreMistake mistake) {
        search(mistake, mistake.simulation());
    }

    /** The mistakes that clients can see in one key. */
    @ParameterizedTest
    @EnumSource(names = {"READ_BEFORE_ALL_IS_APPLIED", "REPEATED_REQUEST_APPLIED_AGAIN"})
    @Tag("long")
    void lincheckRefusesTheHistoriesOfAMistake(PlantedStoreMistake mistake) {
        MutatedSimulation simulation = mistake.simulation();

        assertThat(seedsOf(Profile.of(mistake.knownSeed), 1)
                        .limit(SEEDS_PER_MISTAKE)
                        .anyMatch(seed -> simulation.message(seed).orElse("").contains("Lincheck refuses it too")))
                .isTrue();
    }

    private static void search(PlantedStoreMistake mistake, MutatedSimulation simulation) {
        for (long seed : seedsOf(Profile.of(mistake.knownSeed), 1)
                .limit(SEEDS_PER_MISTAKE)
                .toArray()) {
            String broken = simulation.run(seed).orElse("");
            if (broken.matches(mistake.violated)) {
                System.out.printf("%s: seed %,d violates %s%n", mistake, seed, broken);
                return;
            }
        }
        throw new AssertionError(SEEDS_PER_MISTAKE + " seeds violate none of " + mistake.violated);
    }
}
