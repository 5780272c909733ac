package io.mandate.election.internal.jobs.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.FailedRuns;
import io.mandate.election.JobRun;
import io.mandate.election.MissedRuns;
import io.mandate.election.Schedule;
import io.mandate.election.internal.Refusal;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.internal.jobs.rules.JobPolicy;
import io.mandate.election.internal.jobs.rules.JobRuns;
import io.mandate.election.internal.jobs.rules.JobStep;
import io.mandate.election.internal.jobs.rules.WorkReport;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.JobRecordText;
import io.mandate.election.internal.shared.JobForm;
import io.mandate.election.internal.time.Moment;
import io.mandate.election.spi.trigger.JobTrigger;
import io.mandate.election.store.Entry;
import io.mandate.election.store.StoreException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Drives a machine by hand, with a map for its store. Its jobs are due every ten seconds, and its terms have token 5.
 */
final class Script {
    static final long TOKEN = 5;

    final JobsMachine machine =
            new JobsMachine("shop", Duration.ofSeconds(5), Duration.ofSeconds(20), new SplittableRandom(1));
    final Map<String, JobHealth> health = new HashMap<>();
    private final Map<String, Entry> store = new HashMap<>();
    private final Map<String, Supplier<JobsEvent>> answers = new LinkedHashMap<>();
    private final Map<String, Long> attempts = new HashMap<>();
    private final Map<String, JobRun> runs = new HashMap<>();
    private final List<String> states = new ArrayList<>();
    private final List<String> effects = new ArrayList<>();
    private Moment now = at(0);
    private @Nullable Moment wakeAt;
    private Schedule schedule = Schedule.fixedRate(Duration.ofSeconds(10));
    private MissedRuns missedRuns = MissedRuns.LATEST;
    private Optional<JobTrigger> trigger = Optional.empty();
    private long revision;
    private long leader = 3;
    private boolean termIsOver = true;

    private static Moment at(int second) {
        return new Moment(0, 0).plusNanos(second * 1_000_000_000L);
    }

    Script with(Schedule other) {
        schedule = other;
        return this;
    }

    Script with(MissedRuns other) {
        missedRuns = other;
        return this;
    }

    /** Gives the jobs a trigger, which the machine never calls: the script answers with the next tenth second. */
    Script triggered() {
        trigger = Optional.of((JobTrigger) Proxy.newProxyInstance(
                JobTrigger.class.getClassLoader(), new Class<?>[] {JobTrigger.class}, (self, method, arguments) -> {
                    throw new AssertionError(method);
                }));
        return with(MissedRuns.SKIP);
    }

    /** Lets job a begin a run that lasts. */
    Script lastingRun() {
        return triggered().leading("a").second(10).answerAll().forget();
    }

    Script open(String job, boolean isReady) {
        Duration tolerance = Duration.ofSeconds(5);
        JobPolicy policy = new JobPolicy(
                schedule,
                missedRuns,
                FailedRuns.NEXT_SLOT,
                tolerance,
                tolerance,
                3,
                false,
                Duration.ofDays(7),
                trigger,
                JobForm.UNKNOWN);
        return on(new JobsEvent.Opened(
                new JobSpec(job, job, job + "/slot", policy, Duration.ofSeconds(1), true, false, false), isReady));
    }

    /** Opens jobs, and lets them wait for their first slot in a term. */
    Script leading(String... jobs) {
        Stream.of(jobs).forEach(job -> open(job, true));
        return lead().answerAll().forget();
    }

    Script lead() {
        termIsOver = false;
        return on(new JobsEvent.TermBegan(
                new JobTerm("here", TOKEN, new TermOrigin(TOKEN, TermOrigin.writer(1, 0), 1, List.of()))));
    }

    /** The clocks say so before the event comes. */
    Script expire() {
        termIsOver = true;
        return this;
    }

    Script endTerm() {
        return expire().on(new JobsEvent.TermEnded());
    }

    /** Sends an event, and a tick only if the machine has asked for it. */
    Script on(JobsEvent event) {
        machine.on(event, now, termIsOver).forEach(this::execute);
        String state = stateOf("a");
        if (states.isEmpty() || !states.get(states.size() - 1).equals(state)) {
            states.add(state);
        }
        return tickIfDue();
    }

    Script second(int second) {
        now = at(second);
        return tickIfDue();
    }

    private Script tickIfDue() {
        if (wakeAt == null || now.nanosSince(wakeAt) < 0) {
            return this;
        }
        wakeAt = null;
        return on(new JobsEvent.Tick());
    }

    private void execute(JobsEffect effect) {
        switch (effect) {
            case JobsEffect.Read(String job, long attempt, String key) ->
                asked(job, attempt, () -> answer(job, attempt, key));
            case JobsEffect.Write write -> asked(write.job(), write.attempt(), () -> written(write));
            case JobsEffect.FindLeader find ->
                asked(find.job(), find.attempt(), () -> new JobsEvent.LeaderFound(find.job(), find.attempt(), leader));
            case JobsEffect.Plan(String job, long attempt, JobRecord record, long _) -> {
                JobRecord planned = record.with(
                        record.progress().withNext(Optional.of(schedule.next(now.wallTime(), now.wallTime()))));
                asked(job, attempt, () -> new JobsEvent.Planned(job, attempt, Optional.of(JobStep.Note.of(planned))));
            }
            case JobsEffect.WakeAt(Moment when) -> wakeAt = when;
            case JobsEffect.Show show -> health.put(show.job(), show.health());
            case JobsEffect.Report report -> {
                report.line().accept((JobLog) Proxy.newProxyInstance(
                        JobLog.class.getClassLoader(),
                        new Class<?>[] {JobLog.class},
                        (self, line, arguments) -> effects.add(line.getName())));
                effects.removeAll(List.of("found", "storeAnswered"));
            }
            default -> effects.add(effect.getClass().getSimpleName());
        }
        if (effect instanceof JobsEffect.StartWork start) {
            runs.put(start.job(), start.run());
        }
    }

    private JobsEvent written(JobsEffect.Write write) {
        Entry present = store.get(write.key());
        if (write.version() == (present == null ? 0 : present.version())) {
            put(write.key(), write.value());
        }
        return answer(write.job(), write.attempt(), write.key());
    }

    private void asked(String job, long attempt, Supplier<JobsEvent> answer) {
        attempts.put(job, attempt);
        answers.put(job, answer);
    }

    private JobsEvent answer(String job, long attempt, String key) {
        return new JobsEvent.Answered(job, attempt, Optional.ofNullable(store.get(key)));
    }

    Script answer(String job) {
        return on(Objects.requireNonNull(answers.remove(job)).get());
    }

    Script answerAll() {
        while (!answers.isEmpty()) {
            answer(answers.keySet().iterator().next());
        }
        return this;
    }

    Script fail(String job) {
        answers.remove(job);
        return on(new JobsEvent.Failed(job, attempts.getOrDefault(job, -1L), new StoreException("no answer")));
    }

    /** The request takes effect, and fails all the same. */
    Script loseAnswer(String job) {
        assertThat(Objects.requireNonNull(answers.get(job)).get()).isNotNull();
        return fail(job);
    }

    Script finish(String job) {
        return finish(job, JobRun.Result.SUCCEEDED, Optional.empty());
    }

    Script finish(String job, JobRun.Result result, Optional<Refusal> refusal) {
        JobRun run = JobRuns.ended(Objects.requireNonNull(runs.get(job)), Optional.of(now.wallTime()), result, "");
        return on(new JobsEvent.Returned(
                job,
                run,
                refusal.isPresent() ? new StoreException("refused") : null,
                true,
                false,
                WorkReport.NONE,
                termIsOver,
                refusal));
    }

    Script put(String key, String value) {
        store.put(key, new Entry(key, value, ++revision, 1, 0));
        return this;
    }

    Script delete(String key) {
        store.remove(key);
        return this;
    }

    /** Another process changes the record of job a. */
    Script edit(UnaryOperator<JobRecord> change) {
        return put(
                "a",
                JobRecordText.write(change.apply(JobRecordText.read(
                        Objects.requireNonNull(store.get("a")).value()))));
    }

    /** Returns another candidate, which finds this one's records at this time, and this one as its leader. */
    Script follower() {
        Script follower = new Script().leaderElsewhere(TOKEN);
        follower.store.putAll(store);
        follower.revision = revision;
        follower.now = now;
        return follower;
    }

    Script leaderElsewhere(long token) {
        leader = token;
        return this;
    }

    String stateOf(String job) {
        return machine.stateOf(job)
                .map(state -> state.getClass().getSimpleName())
                .orElse("closed");
    }

    Script forget() {
        states.clear();
        states.add(stateOf("a"));
        effects.clear();
        return this;
    }

    /** Returns the states of job a since {@link #forget}. */
    String states() {
        return String.join(" ", states);
    }

    /** Returns and forgets the effects that are no requests, and the lines of the log. */
    String effects() {
        String all = String.join(" ", effects);
        effects.clear();
        return all;
    }
}
