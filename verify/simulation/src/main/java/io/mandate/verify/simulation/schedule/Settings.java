package io.mandate.verify.simulation.schedule;

import io.mandate.election.Election;
import io.mandate.election.ElectionBuilder;
import io.mandate.election.FailedRuns;
import io.mandate.election.MissedRuns;
import io.mandate.election.Schedule;
import io.mandate.election.ScheduleBuilder;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;

/** The settings of a job and of its election in one version of an application. Times are seconds. Immutable. */
record Settings(Map<Setting, Object> changed) {
    static final Settings DEFAULTS = new Settings(Map.of());

    /** The schedules. Which slots they have is stated here once more, without the library. */
    enum Times {
        EVERY_4(4, 0),
        EVERY_12(12, 0),
        CRON_6(6, 0),
        /** The same slots as {@link #EVERY_12}. */
        CRON_12(12, 0),
        CRON_AT_10(60, 10),
        CRON_AT_24(60, 24),
        /** The expression of {@link #CRON_AT_10}, in a zone that is 10 s ahead. */
        CRON_AT_10_ELSEWHERE(60, 0),
        DELAY_5(0, 0),
        DELAY_20(0, 0);

        private final long period;
        private final long offset;

        Times(long period, long offset) {
            this.period = period;
            this.offset = offset;
        }

        Schedule schedule() {
            return switch (this) {
                case EVERY_4, EVERY_12 -> Schedule.fixedRate(Duration.ofSeconds(period));
                case CRON_6, CRON_12 -> Schedule.cron("*/" + period + " * * * * *", ZoneOffset.UTC);
                case CRON_AT_10, CRON_AT_24 -> Schedule.cron(offset + " * * * * *", ZoneOffset.UTC);
                case CRON_AT_10_ELSEWHERE -> Schedule.cron("10 * * * * *", ZoneOffset.ofTotalSeconds(10));
                case DELAY_5 -> Schedule.fixedDelay(Duration.ofSeconds(5));
                case DELAY_20 -> Schedule.fixedDelay(Duration.ofSeconds(20));
            };
        }

        /** A fixed delay may have a slot at any time, and has none for certain. */
        boolean isDelay() {
            return period == 0;
        }

        boolean hasSlot(long second) {
            return !isDelay() && second % period == offset;
        }
    }

    /** Every setting, with the values that it takes; the first one is its default, or stands for that. */
    @SuppressWarnings("ImmutableEnumChecker") // The lists and their values are immutable.
    enum Setting {
        SCHEDULE((Object[]) Times.values()),
        NAME("bill", "invoice"),
        MISSED_RUNS((Object[]) MissedRuns.values()),
        FAILED_RUNS((Object[]) FailedRuns.values()),
        LATE_TOLERANCE(60, 2),
        CLOCK_TOLERANCE(60, 5),
        TIME_LIMIT(0, 2),
        ATTEMPTS_MAX(Integer.MAX_VALUE, 1, 2),
        INITIAL_DELAY(0, 8),
        READY_AFTER(0, 6),
        ENABLED(true, false),
        SPREAD(false, true),
        TTL(5, 15),
        DRIFT_BOUND(0.02, 0.1),
        PRIORITY(0, 50),
        WEIGHT(0, 3),
        DRAIN_TIMEOUT(30, 2),
        RELEASE_WHEN_DRAIN_TIMES_OUT(false, true),
        HISTORY_LENGTH(0, 3);

        private final List<Object> choices;

        Setting(Object... choices) {
            this.choices = List.of(choices);
        }
    }

    Settings with(Setting setting, Object value) {
        Map<Setting, Object> all = new EnumMap<>(Setting.class);
        all.putAll(changed);
        all.put(setting, value);
        return new Settings(all);
    }

    /** Returns the settings with another value of one of them. */
    Settings changing(Setting setting, RandomGenerator random) {
        int present = setting.choices.indexOf(get(setting));
        int size = setting.choices.size();
        return with(setting, setting.choices.get((present + random.nextInt(1, size)) % size));
    }

    Object get(Setting setting) {
        return changed.getOrDefault(setting, setting.choices.getFirst());
    }

    int number(Setting setting) {
        return (Integer) get(setting);
    }

    boolean is(Setting setting) {
        return (Boolean) get(setting);
    }

    Times times() {
        return (Times) get(Setting.SCHEDULE);
    }

    String name() {
        return (String) get(Setting.NAME);
    }

    /** Whether no slot may be skipped, however late it is and however often its run is cut off. */
    boolean losesNoSlot() {
        return get(Setting.MISSED_RUNS) == MissedRuns.CATCH_UP && number(Setting.ATTEMPTS_MAX) == Integer.MAX_VALUE;
    }

    private Duration duration(Setting setting) {
        return Duration.ofSeconds(number(setting));
    }

    Election join(ElectionBuilder election) {
        election.ttl(duration(Setting.TTL))
                .driftBound((Double) get(Setting.DRIFT_BOUND))
                .priority(number(Setting.PRIORITY))
                .weight(number(Setting.WEIGHT))
                .drainTimeout(duration(Setting.DRAIN_TIMEOUT))
                .historyLength(number(Setting.HISTORY_LENGTH));
        return (is(Setting.RELEASE_WHEN_DRAIN_TIMES_OUT) ? election.releaseWhenDrainTimesOut() : election).join();
    }

    /** @param after returns a stage that completes in so many seconds */
    ScheduleBuilder describe(Election election, LongFunction<CompletionStage<?>> after) {
        ScheduleBuilder job = election.schedule(times().schedule())
                .name(name())
                .missedRuns((MissedRuns) get(Setting.MISSED_RUNS))
                .failedRuns((FailedRuns) get(Setting.FAILED_RUNS))
                .lateTolerance(duration(Setting.LATE_TOLERANCE))
                .clockTolerance(duration(Setting.CLOCK_TOLERANCE))
                .attemptsMax(number(Setting.ATTEMPTS_MAX))
                .enabled(is(Setting.ENABLED))
                .spread(is(Setting.SPREAD));
        if (number(Setting.TIME_LIMIT) > 0) {
            job.timeLimit(duration(Setting.TIME_LIMIT));
        }
        if (number(Setting.INITIAL_DELAY) > 0) {
            job.initialDelay(duration(Setting.INITIAL_DELAY));
        }
        return number(Setting.READY_AFTER) > 0 ? job.notBefore(after.apply(number(Setting.READY_AFTER))) : job;
    }

    @Override
    public String toString() {
        return changed.toString();
    }
}
