package io.mandate.verify.simulation;

import io.mandate.verify.simulation.change.ChangeSimulation;
import io.mandate.verify.simulation.election.ElectionSimulation;
import io.mandate.verify.simulation.load.LoadSimulation;
import io.mandate.verify.simulation.lock.LockSimulation;
import io.mandate.verify.simulation.schedule.AttemptSimulation;
import io.mandate.verify.simulation.schedule.RolloutSimulation;
import io.mandate.verify.simulation.schedule.ScheduleSimulation;
import io.mandate.verify.simulation.schedule.ShareSimulation;
import io.mandate.verify.simulation.schedule.TurnSimulation;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import net.bytebuddy.asm.Advice;

/** Mistakes in the byte code of the election library, each with the simulation and the invariant that detect it. */
public enum PlantedLibraryMistake {
    /** A candidate that is told of a lease checks the clock, which may end the lease before the others are told. */
    SESSION_ENTERED_DURING_ITS_EFFECTS(
            ElectionSimulation.class,
            "internal.elections.candidate.Candidate",
            "leaseBegan",
            ChecksTheClock.class,
            "Exception"),
    /** All campaigns are sent at once, and renewals wait behind them. */
    CAMPAIGNS_WITHOUT_A_BOUND(
            LoadSimulation.class, "internal.stores.requests.SendWindow", "room", Unbounded.class, "E11"),
    /** A caller that does not wait takes every lease for alive. */
    ABANDONED_LEASE_SEEMS_ALIVE(
            LockSimulation.class,
            "store.records.AbandonedLeases",
            "seemsAlive",
            Mistakes.AlwaysTrue.class,
            "Dead holder"),
    /** A candidate whose job the leader does not have waits in silence. */
    NO_TURN_IS_ASKED_FOR(
            ScheduleSimulation.class,
            "internal.jobs.machine.JobState$Overdue",
            "requestsHandOver",
            Mistakes.AlwaysFalse.class,
            "J2"),
    SLOTS_ARE_SKIPPED_IN_SILENCE(
            ScheduleSimulation.class, "internal.jobs.driver.JobReports", "skipped", Mistakes.Nothing.class, "J2"),
    /** A time of day follows the clocks as an interval does. */
    NIGHTLY_JOB_TWICE_IN_AUTUMN(
            ScheduleSimulation.class, "internal.time.cron.CronFields", "isInterval", Mistakes.AlwaysTrue.class, "J3"),
    INTERVAL_PAUSES_IN_AUTUMN(
            ScheduleSimulation.class, "internal.time.cron.CronFields", "isInterval", Mistakes.AlwaysFalse.class, "J2"),
    /** No other term begins before every run of the last one has returned. */
    STUCK_RUN_STOPS_ALL_JOBS(
            ScheduleSimulation.class,
            "internal.jobs.machine.JobState$Late",
            "isStuck",
            Mistakes.AlwaysFalse.class,
            "J2"),
    /** A term is released while a run is being claimed or recorded. */
    HAND_OVER_CUTS_OFF_A_RUN(
            RolloutSimulation.class,
            "internal.jobs.machine.Activity",
            "runsInTerm",
            Mistakes.AlwaysFalse.class,
            "Drain"),
    NEW_SCHEDULE_APPLIES_TO_THE_PAST(
            RolloutSimulation.class, "internal.jobs.rules.OwnSchedule", "isInForce", Mistakes.AlwaysTrue.class, "Past"),
    /** Work that returns early at its interruption counts as done. */
    INTERRUPTED_RUN_HAS_SUCCEEDED(
            RolloutSimulation.class,
            "internal.threads.InterruptibleRun",
            "hasHeededInterruption",
            Mistakes.AlwaysFalse.class,
            "Lost"),
    /** Work that commits in spite of its interruption counts as failed. */
    COMMITTED_RUN_HAS_FAILED(
            RolloutSimulation.class,
            "internal.threads.InterruptibleRun",
            "hasHeededInterruption",
            Mistakes.AlwaysTrue.class,
            "Twice"),
    /** A failing slot keeps its attempts long after the next slot was due. */
    SLOT_IS_NEVER_GIVEN_UP(
            AttemptSimulation.class, "internal.jobs.rules.Retries", "following", Mistakes.DayLater.class, "J8"),
    /** An input that comes in the last second before the deadline is never read. */
    NO_ATTEMPT_AT_THE_DEADLINE(
            AttemptSimulation.class,
            "internal.jobs.rules.Retries",
            "triesAtDeadline",
            Mistakes.AlwaysFalse.class,
            "Early"),
    /** Each slot of a backlog is retried for a whole period, so a failing job never catches up. */
    NO_SLOT_MAKES_WAY(
            AttemptSimulation.class, "internal.jobs.rules.Retries", "deadlineIfBehind", Empty.class, "Behind"),
    /** An outage of a second database gives up one slot after the other. */
    NO_SLOT_IS_HELD(
            AttemptSimulation.class, "internal.jobs.rules.Retries", "mayHold", Mistakes.AlwaysFalse.class, "Early"),
    /** A retired database holds all later slots. */
    SLOT_IS_HELD_FOR_EVER(
            AttemptSimulation.class, "internal.jobs.rules.Retries", "mayHold", Mistakes.AlwaysTrue.class, "J8"),
    SLOT_IS_GIVEN_UP_IN_SILENCE(
            AttemptSimulation.class, "internal.jobs.driver.JobReports", "givenUp", Mistakes.Nothing.class, "Silent"),
    /** A long job is given up after some crashes, though each attempt commits a piece. */
    NEW_PIECES_DO_NOT_COUNT(
            AttemptSimulation.class, "internal.jobs.driver.RunClock", "advanced", Mistakes.Nothing.class, "Lost"),
    COUNT_CHANGES_WITHIN_A_SLOT(
            ShareSimulation.class, "internal.jobs.rules.PartitionRecords", "unfinishedWork", Empty.class, "Lost"),
    /** A resume takes the keys of a dead instance for the deployment. */
    NO_INSTANCE_HAS_TO_ANSWER(
            ShareSimulation.class, "internal.jobs.stored.Control", "hasProbe", Mistakes.AlwaysFalse.class, "Lost"),
    /** A pause reaches some partitions before a slot, and the others within it. */
    PAUSE_SPLITS_A_SLOT(
            ShareSimulation.class, "internal.jobs.rules.PartitionRecords", "lastCommonSlot", Empty.class, "Partial"),
    /** A second request adds a slot although the first is open in a partition. */
    REQUEST_IGNORES_OPEN_SLOT(
            ShareSimulation.class, "internal.jobs.rules.JobFamily", "openRequest", Empty.class, "Twice"),
    /** A partition whose record was deleted writes a new one. */
    FORGOTTEN_PARTITION_GOES_ON(
            ShareSimulation.class, "internal.jobs.machine.Records", "isForgotten", Mistakes.AlwaysFalse.class, "J9"),
    /** The share of the pool is a lock. */
    NO_EXTRA_TURN(TurnSimulation.class, "internal.jdbc.turns.Turns", "hasRoom", Mistakes.AlwaysFalse.class, "For ever"),
    EXTRA_TURNS_FILL_THE_POOL(
            TurnSimulation.class, "internal.jdbc.turns.Turns", "hasRoom", Mistakes.AlwaysTrue.class, "J8"),
    KNOWN_LOCK_WAITS_FOR_A_TURN(
            TurnSimulation.class, "internal.jdbc.turns.Turns", "isAwaited", Mistakes.AlwaysFalse.class, "For ever"),
    /** A successor ends its frozen predecessor's session only within a turn. */
    SUCCESSOR_WAITS_FOR_A_TURN(
            TurnSimulation.class, "internal.jdbc.turns.Turns", "mayLook", Mistakes.AlwaysFalse.class, "For ever"),
    /** An observer ends a lease as soon as it has seen its connection closed twice. */
    NO_GRACE(
            EarlyTakeOverSimulationTest.Emulated.class,
            "store.records.LeaseRecord$Connection",
            "graceMillis",
            Zero.class,
            "E3"),
    /** A holder whose connection was reset waits for its next regular renewal. */
    NO_RENEWAL_AFTER_A_RESET(
            EarlyTakeOverSimulationTest.Emulated.class,
            "internal.elections.loop.EarlyTakeOver",
            "renewNow",
            Mistakes.Nothing.class,
            "E3"),
    /** A fence compares only tokens. */
    TERMS_HAVE_NO_WRITER(ChangeSimulation.class, "internal.TermOrigin", "writer", Zero.class, "E12"),
    /** A fence tells equal tokens apart, and accepts every larger one. */
    ANY_COUNTER_COUNTS_UP(
            ChangeSimulation.class, "internal.TermOrigin", "isForeignTo", Mistakes.AlwaysFalse.class, "Flapping"),
    /** A refused candidate campaigns again at once. */
    REFUSED_LEADER_SPINS(
            ChangeSimulation.class, "internal.elections.candidate.Refusals", "pauseNanos", Zero.class, "Back-off"),
    /** A leader believes a record that was rolled back. */
    LEADER_FORGETS_ITS_RUN(ChangeSimulation.class, "internal.jobs.machine.OwnRun", "lostFrom", Empty.class, "Own slot"),
    MOVE_LEAVES_THE_JOBS(ChangeSimulation.class, "internal.moves.NameMove", "copy", Done.class, "Slot lost"),
    /** Without a departure the source never counts as drained, so no term begins in the target. */
    MOVE_LEAVES_THE_SOURCE_OPEN(
            ChangeSimulation.class, "internal.moves.NameMove", "closeSource", Done.class, "Progress"),
    /** The jobs in the source are not marked as departed, so they can still run there. */
    MOVE_LEAVES_THE_JOBS_UNMARKED(
            ChangeSimulation.class, "internal.moves.NameMove", "clearSource", Done.class, "Slot twice"),
    /** An instance of an earlier deployment undoes a later move. */
    MOVE_IS_MADE_AT_EVERY_START(
            ChangeSimulation.class,
            "internal.elections.origin.Origins",
            "wasMade",
            Mistakes.AlwaysFalse.class,
            "Flapping");

    final String violated;
    private final Class<?> simulation;
    private final String type;
    private final String method;
    private final Class<?> advice;

    PlantedLibraryMistake(Class<?> simulation, String type, String method, Class<?> advice, String violated) {
        this.simulation = simulation;
        this.type = "io.mandate.election." + type;
        this.method = method;
        this.advice = advice;
        this.violated = violated;
    }

    MutatedSimulation simulation() {
        return new MutatedSimulation(simulation, type, method, advice);
    }

    static final class Zero {
        private Zero() {}

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable") // it is the result of the method
        static void returned(@Advice.Return(readOnly = false) long millis) {
            millis = 0;
        }
    }

    static final class Empty {
        private Empty() {}

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable") // it is the result of the method
        static void returned(@Advice.Return(readOnly = false) Optional<?> found) {
            found = Optional.empty();
        }
    }

    /** The step is left out. */
    static final class Done {
        private Done() {}

        @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
        static boolean skip() {
            return true;
        }

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable") // it is the result of the method
        static void returned(@Advice.Return(readOnly = false) CompletionStage<Void> step) {
            step = CompletableFuture.allOf();
        }
    }

    static final class Unbounded {
        private Unbounded() {}

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable") // it is the result of the method
        static void returned(@Advice.Return(readOnly = false) int room) {
            room = Integer.MAX_VALUE;
        }
    }

    /** Public, because its code runs in the library's package. */
    public static final class ChecksTheClock {
        private ChecksTheClock() {}

        @Advice.OnMethodEnter
        static void entered(@Advice.FieldValue("loop") Object loop) throws Throwable {
            checkDeadlinePastTheMailbox(loop);
        }

        public static void checkDeadlinePastTheMailbox(Object loop) throws Throwable {
            Object mailbox = field(loop, "mailbox").get(loop);
            Object scheduler = field(loop, "scheduler").get(loop);
            Object supervisor = field(scheduler, "supervisor").get(scheduler);
            Method check = supervisor.getClass().getDeclaredMethod("beforeTask");
            check.setAccessible(true);
            Field running = field(mailbox, "running");
            boolean before = running.getBoolean(mailbox);
            running.setBoolean(mailbox, false);
            try {
                check.invoke(supervisor);
            } catch (InvocationTargetException thrown) {
                throw thrown.getTargetException();
            } finally {
                running.setBoolean(mailbox, before);
            }
        }

        private static Field field(Object of, String name) throws NoSuchFieldException {
            Field field = of.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field;
        }
    }
}
