package io.mandate.election;

import io.mandate.election.internal.elections.candidacy.CandidacyOptions;
import io.mandate.election.internal.elections.candidate.ElectionOptions;
import io.mandate.election.internal.elections.candidate.ElectionSettings;
import io.mandate.election.internal.elections.loop.RuntimeDriver;
import io.mandate.election.internal.elections.runtime.RuntimeAccess;
import io.mandate.election.internal.elections.session.SessionOptions;
import io.mandate.election.internal.shared.RemovedProperty;
import io.mandate.election.store.LeaseStore;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A builder for a candidate, a lock or a move; {@link Election#on} returns one. Only the {@link #name} is required.
 *
 * <p>The settings are validated when the object is built, for example by {@link #join}. The message of the exception
 * names the setting, its bounds and the remedy. A builder can be reused, and later changes do not affect objects that
 * it has built. This class is not thread-safe.
 *
 * @apiNote For applications.
 */
public final class ElectionBuilder {
    private static final TermListener NO_LISTENER = new TermListener() {};

    private static final Duration TTL_DEFAULT = Duration.ofSeconds(5);

    private final LeaseStore store;
    private String name = "";
    private String candidate = "";
    private Duration ttl = TTL_DEFAULT;
    private double driftBound = SessionOptions.DRIFT_BOUND_DEFAULT;
    private Duration grace = Duration.ZERO;
    private int priority;
    private int weight;
    private OptionalInt essentialWeight = OptionalInt.empty();
    private Optional<Duration> holdLimit = Optional.empty();
    private Duration drainTimeout = ElectionOptions.DRAIN_TIMEOUT_DEFAULT;
    private boolean releasesWhenDrainTimesOut;
    private boolean shutdownHook = true;
    private int historyLength = ElectionOptions.HISTORY_LENGTH_DEFAULT;
    private @Nullable Executor executor;
    private TermListener listener = NO_LISTENER;
    private ElectionRuntime runtime = ElectionRuntime.ofProcess();

    ElectionBuilder(LeaseStore store) {
        this.store = Objects.requireNonNull(store, "store");
    }

    /**
     * Sets the name of the election, which is required: 1 to {@value ElectionOptions#NAME_BYTES_MAX} bytes of printable
     * UTF-8. The keys of the candidates in the store begin with this name. Slashes may divide the name into parts; a
     * part must not be empty, and must not begin or end with a space.
     */
    public ElectionBuilder name(String name) {
        this.name = Objects.requireNonNull(name, "name");
        return this;
    }

    /**
     * Sets the time to live (TTL) of the lease, which is how long a dead leader may go unnoticed. The default is 5 s.
     * The TTL must be between 100 ms and one day, and not less than the store supports. With a short TTL, even a short
     * disturbance such as a garbage collection can end the term.
     */
    public ElectionBuilder ttl(Duration ttl) {
        this.ttl = Objects.requireNonNull(ttl, "ttl");
        return this;
    }

    /**
     * Enables early take-over: the next candidate leads a short grace period after this process' connection to the
     * store was closed, instead of after the TTL. The connection closes when the process dies. A leader that is paused
     * or cut off, and whose connection stays open, still has its whole TTL.
     *
     * <p><b>Two terms can overlap if the store sees a living leader's connection close and the leader does not renew
     * within the grace, so use this only for work whose writes are guarded.</b>
     *
     * <p>Mandate's store and PostgreSQL support early take-over. On other stores a warning is logged, and the TTL
     * applies.
     *
     * @param grace the time that a living leader needs to reconnect, such as 150 ms within a data centre; at least 50
     *     ms, and less than the TTL. Zero, the default, turns early take-over off
     */
    public ElectionBuilder earlyTakeOver(Duration grace) {
        this.grace = Objects.requireNonNull(grace, "grace");
        return this;
    }

    /**
     * Sets the name of this candidate, which appears in logs, in the history and to observers: up to
     * {@value ElectionOptions#CANDIDATE_BYTES_MAX} bytes of UTF-8. The default consists of the host name and the
     * process id.
     */
    public ElectionBuilder candidate(String candidate) {
        this.candidate = Objects.requireNonNull(candidate, "candidate");
        return this;
    }

    /**
     * Sets how much slower this machine's clocks may run than the store's clock, as a fraction from 0 to 0.5. The
     * default is 0.01, or one percent. The deadline of a term is brought forward by this fraction of the TTL.
     */
    public ElectionBuilder driftBound(double fraction) {
        this.driftBound = fraction;
        return this;
    }

    /**
     * Sets the priority of this candidate, from 0 to 100; the default is 0. A leader hands over to a waiting candidate
     * that has a higher priority. The leader notices such a candidate at its next poll at the latest, and releases the
     * election when its work has finished.
     */
    public ElectionBuilder priority(int priority) {
        this.priority = priority;
        return this;
    }

    /**
     * Sets the weight of this candidate, which says how much work the candidate has: 0 to
     * {@value CandidacyOptions#WEIGHT_MAX}, and 0 by default. Set a weight if some instances have only a part of the
     * work.
     *
     * <p>The weight applies only among candidates with {@linkplain Election#schedule schedules} or with
     * {@linkplain Election#runInEveryTerm work for every term}, where it takes precedence over the priority. A leader
     * hands over to a candidate with a larger weight as soon as none of the leader's runs is in progress.
     */
    public ElectionBuilder weight(int weight) {
        this.weight = weight;
        this.essentialWeight = OptionalInt.empty();
        return this;
    }

    /**
     * Sets a {@linkplain #weight(int) weight} of which only the essential part takes precedence over the priority.
     * Among the candidates whose essential weight is as large as that of the heaviest candidate, the priority decides
     * first, and then the whole weight. This order applies only while all candidates with a weight use this method, as
     * the candidates of the Spring Boot starter do.
     *
     * @param weight the whole weight, from 0 to {@value CandidacyOptions#WEIGHT_MAX}
     * @param essential the part of the weight, from 0 to {@code weight}, for work that runs nowhere unless this
     *     candidate leads. A job is not essential, because its candidate requests a hand-over when the job is due
     */
    public ElectionBuilder weight(int weight, int essential) {
        this.weight = weight;
        this.essentialWeight = OptionalInt.of(essential);
        return this;
    }

    /**
     * Sets how long a {@link #lock} may be held, from 1 ms to ten years; by default there is no limit. When the limit
     * is reached, the term ends as {@link TermEnd#OVERDUE} and the lock is released. The holder is not interrupted, so
     * its writes need a guard. {@link #join} ignores this setting.
     */
    public ElectionBuilder holdLimit(Duration limit) {
        this.holdLimit = Optional.of(Objects.requireNonNull(limit, "holdLimit"));
        return this;
    }

    /**
     * Sets how long work may continue after it was asked to finish, before its thread is interrupted. Tasks that it has
     * handed over under a session guard are awaited as long. The timeout must be between zero and one day; the default
     * is 30 s.
     */
    public ElectionBuilder drainTimeout(Duration timeout) {
        this.drainTimeout = Objects.requireNonNull(timeout, "drainTimeout");
        return this;
    }

    /**
     * Makes the candidate end its term when the drain timeout has passed, even if the work has not returned, so that
     * the next candidate can lead. The work may still be running then, so its writes need a guard. By default the
     * election is released only after the work has returned, even if the work ignores the interruption.
     */
    public ElectionBuilder releaseWhenDrainTimesOut() {
        this.releasesWhenDrainTimesOut = true;
        return this;
    }

    /**
     * Sets whether the candidate leaves the election automatically when the JVM shuts down; the default is true. With
     * false, the caller must close the candidate, and its schedules do not keep the JVM alive.
     */
    public ElectionBuilder shutdownHook(boolean enabled) {
        this.shutdownHook = enabled;
        return this;
    }

    /**
     * Sets how many past terms the store keeps for {@link Election#history}, from 0 to
     * {@value ElectionOptions#HISTORY_LENGTH_MAX}; the default is 50. A {@link #lock} keeps no history.
     */
    public ElectionBuilder historyLength(int terms) {
        this.historyLength = terms;
        return this;
    }

    /**
     * Sets the executor that runs work and callbacks. By default the library creates threads as it needs them.
     *
     * <p>These tasks may block, so the executor needs a thread for each term with running work; an executor of virtual
     * threads is suitable. A task that the executor rejects, or would run on the calling thread, runs on a thread of
     * the library instead. An executor that blocks when it is given a task delays the work, but not the renewals.
     */
    public ElectionBuilder executor(Executor executor) {
        this.executor = Objects.requireNonNull(executor, "executor");
        return this;
    }

    /**
     * Sets a listener that is notified when terms begin and end; by default there is none. A listener alone does not
     * make the candidate campaign. If the candidate has no other work, call {@link Election#runInEveryTerm} with work
     * that does nothing.
     */
    public ElectionBuilder listener(TermListener listener) {
        this.listener = Objects.requireNonNull(listener, "listener");
        return this;
    }

    /**
     * Sets the runtime that owns the threads and the lease, and that closes the candidate when the runtime is closed.
     * The default is {@link ElectionRuntime#ofProcess()}.
     */
    public ElectionBuilder runtime(ElectionRuntime runtime) {
        this.runtime = Objects.requireNonNull(runtime, "runtime");
        return this;
    }

    /**
     * Builds the candidate. The candidate does not campaign until it is given work, for example by
     * {@link Election#runWhileLeading} or {@link Election#schedule}.
     *
     * @throws IllegalArgumentException if a setting is out of its bounds, or the store cannot hold an election safely
     * @throws IllegalStateException if the store or the runtime is closed
     */
    public Election join() {
        return new Election(settings(), listener != NO_LISTENER);
    }

    /**
     * Builds a lock that has the configured name and is not reentrant.
     *
     * @throws IllegalArgumentException if a setting is out of its bounds, or the store cannot hold an election safely
     * @throws IllegalStateException if the store or the runtime is closed
     */
    public DistributedLock lock() {
        return new DistributedLock(settings().ofLock(), holdLimit, false);
    }

    /**
     * Builds a lock as {@link #lock} does, but one that the holding thread can acquire again. {@link DistributedLock}
     * describes the rules.
     */
    public DistributedLock reentrantLock() {
        return new DistributedLock(settings().ofLock(), holdLimit, true);
    }

    /**
     * Returns a move of an election to the store and name of this builder. Nothing is moved until
     * {@link ElectionMove#run} or {@link ElectionMove#runAsync} is called.
     *
     * @param name the name that distinguishes this move from other moves of the election, such as
     *     {@code 2026-12-to-etcd}; 1 to 128 bytes of UTF-8
     * @throws IllegalArgumentException if a setting of this builder is out of its bounds
     */
    public ElectionMove move(String name) {
        return new ElectionMove(name, settings());
    }

    private ElectionSettings settings() {
        RemovedProperty.refuse(property -> System.getProperty(property) != null);
        String candidateName = candidate.isEmpty() ? hostAndProcess() : candidate;
        RuntimeDriver driver = RuntimeAccess.driverOf(runtime);
        return new ElectionSettings(
                store,
                SessionOptions.of(ttl, driftBound).withGrace(grace),
                new ElectionOptions(
                        name,
                        candidateName,
                        priority,
                        weight,
                        essentialWeight,
                        drainTimeout,
                        releasesWhenDrainTimesOut,
                        historyLength,
                        shutdownHook),
                driver.userCode(executor),
                listener,
                driver,
                ElectionMonitor.Kind.ELECTION);
    }

    private static String hostAndProcess() {
        String host;
        try {
            host = InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException unnamed) {
            host = "unknown-host";
        }
        return host + "-" + ProcessHandle.current().pid();
    }
}
