package io.mandate.election;

import io.mandate.election.internal.candidacy.CandidacyOptions;
import io.mandate.election.internal.candidate.ElectionOptions;
import io.mandate.election.internal.candidate.ElectionSettings;
import io.mandate.election.internal.loop.RuntimeDriver;
import io.mandate.election.internal.runtime.RuntimeAccess;
import io.mandate.election.internal.session.SessionOptions;
import io.mandate.election.internal.work.UserCodeExecutor;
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
 * Describes a candidate. {@link #join} checks every setting; its refusal names the setting, its bounds and what to do.
 * The builder can be used again; existing candidates keep their settings. Not thread-safe.
 */
public final class ElectionBuilder extends ElectionBuilderForwards {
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
     * The name of the election: 1 to {@value ElectionOptions#NAME_BYTES_MAX} bytes of printable UTF-8. Its keys in the
     * store begin with it. Slashes may separate parts; no part is empty, or begins or ends with a blank.
     */
    public ElectionBuilder name(String name) {
        this.name = Objects.requireNonNull(name, "name");
        return this;
    }

    /**
     * The TTL of the lease: how long a dead leader may go unnoticed. 100 ms to a day, but not less than the store
     * supports; 5 s by default. With a short one, a short disturbance ends the term, for instance a garbage collection.
     */
    public ElectionBuilder ttl(Duration ttl) {
        this.ttl = Objects.requireNonNull(ttl, "ttl");
        return this;
    }

    /**
     * Lets the next candidate lead a short grace after this process' connection to the store was closed, as it is when
     * the process dies, and not only after the TTL. A leader that is paused or cut off still has its whole TTL.
     *
     * <p><b>Two terms can overlap if the store sees a living leader's connection close and the leader does not renew
     * within the grace, so use this only for work whose writes are guarded.</b>
     *
     * <p>Mandate's store and PostgreSQL support it. On other stores a warning is logged, and the TTL applies.
     *
     * @param grace the time that a living leader needs to connect again, such as 150 ms within a data centre: at least
     *     50 ms, and less than the TTL. Zero, the default, turns early take-over off
     */
    public ElectionBuilder earlyTakeOver(Duration grace) {
        this.grace = Objects.requireNonNull(grace, "grace");
        return this;
    }

    /**
     * The name of this candidate, for people: up to {@value ElectionOptions#CANDIDATE_BYTES_MAX} bytes. By default the
     * host's name and the process' id.
     */
    public ElectionBuilder candidate(String candidate) {
        this.candidate = Objects.requireNonNull(candidate, "candidate");
        return this;
    }

    /**
     * How much slower this machine's clocks may run than the store's, as a fraction from 0 to 0.5; by default 0.01, one
     * percent.
     */
    public ElectionBuilder driftBound(double fraction) {
        this.driftBound = fraction;
        return this;
    }

    /**
     * The priority of this candidate, 0 to 100; 0 by default. A leader hands over to a waiting candidate with a higher
     * priority. It notices it at its next poll, and releases the election when its work has drained.
     */
    public ElectionBuilder priority(int priority) {
        this.priority = priority;
        return this;
    }

    /**
     * How much work this candidate has, 0 to {@value CandidacyOptions#WEIGHT_MAX}; 0 by default. It counts only among
     * candidates with {@linkplain Election#schedule schedules} or {@linkplain Election#runInEveryTerm work for every
     * term}, and there before the priority: a leader hands over to one with a larger weight, as soon as none of its
     * runs is under way. Set it if some instances have only a part of the work.
     */
    public ElectionBuilder weight(int weight) {
        this.weight = weight;
        this.essentialWeight = OptionalInt.empty();
        return this;
    }

    /**
     * Sets a {@linkplain #weight(int) weight} of which only a part counts before the priority. Among the candidates
     * whose essential part is as large as that of the heaviest, the priority decides, and then the weight. That holds
     * while all candidates with a weight use this method, as those of the Spring Boot starter do.
     *
     * @param essential 0 to {@code weight}: the work that runs nowhere unless this candidate leads. A job is not
     *     essential, because it asks for a turn
     */
    public ElectionBuilder weight(int weight, int essential) {
        this.weight = weight;
        this.essentialWeight = OptionalInt.of(essential);
        return this;
    }

    /**
     * How long a {@link #lock} may be held, 1 ms to ten years; by default without a limit. Then its term ends as
     * {@link TermEnd#OVERDUE}, and the lock is unlocked. The holder is not interrupted, so its writes need a guard.
     * {@link #join} ignores the limit.
     */
    public ElectionBuilder holdLimit(Duration limit) {
        this.holdLimit = Optional.of(Objects.requireNonNull(limit, "holdLimit"));
        return this;
    }

    /** How long work may take to finish after it was asked to, before it is interrupted; by default 30 s. */
    public ElectionBuilder drainTimeout(Duration timeout) {
        this.drainTimeout = Objects.requireNonNull(timeout, "drainTimeout");
        return this;
    }

    /**
     * Ends the term of work that has not returned after the drain timeout, so that the next candidate leads. Guards
     * must refuse what the work writes after that. By default the election is released only when the work has returned,
     * even if the work ignores its interruption.
     */
    @Override
    public ElectionBuilder releaseWhenDrainTimesOut() {
        this.releasesWhenDrainTimesOut = true;
        return this;
    }

    /**
     * Whether the candidate leaves the election by itself when the JVM shuts down; true by default. With false, the
     * caller closes it, and its schedules do not keep the JVM alive.
     */
    @Override
    public ElectionBuilder shutdownHook(boolean enabled) {
        this.shutdownHook = enabled;
        return this;
    }

    /**
     * How many past terms the store keeps, 0 to {@value ElectionOptions#HISTORY_LENGTH_MAX}; 50 by default. A
     * {@link #lock} keeps none.
     */
    public ElectionBuilder historyLength(int terms) {
        this.historyLength = terms;
        return this;
    }

    /**
     * Runs work and callbacks. They may block, so it needs a thread for each term with running work. A task that it
     * rejects, or would run on the calling thread, runs on a thread of the library. An executor of virtual threads is
     * fine. By default the library creates threads when it needs them.
     */
    public ElectionBuilder executor(Executor executor) {
        this.executor = Objects.requireNonNull(executor, "executor");
        return this;
    }

    /**
     * Receives the begin and the end of terms; none by default. A listener starts no campaign: if it is all that the
     * candidate has, call {@link Election#runInEveryTerm} with work that does nothing.
     */
    public ElectionBuilder listener(TermListener listener) {
        this.listener = Objects.requireNonNull(listener, "listener");
        return this;
    }

    /**
     * What owns the threads and the lease, and closes the candidate; by default {@link ElectionRuntime#ofProcess()}.
     */
    @Override
    public ElectionBuilder runtime(ElectionRuntime runtime) {
        this.runtime = Objects.requireNonNull(runtime, "runtime");
        return this;
    }

    /**
     * Makes the candidate. It does not campaign before it gets work: see {@link Election}.
     *
     * @throws IllegalArgumentException if a setting is out of its bounds, or the store cannot hold an election safely
     * @throws IllegalStateException if the store or the runtime is closed
     */
    public Election join() {
        return new Election(settings(), listener != NO_LISTENER);
    }

    /** Makes a lock of that name instead of a candidate. Refuses as {@link #join} does. */
    public DistributedLock lock() {
        return new DistributedLock(settings().ofLock(), holdLimit, false);
    }

    /** As {@link #lock}, but a thread that holds the lock can acquire it again: see {@link DistributedLock}. */
    public DistributedLock reentrantLock() {
        return new DistributedLock(settings().ofLock(), holdLimit, true);
    }

    /**
     * Describes a move of the election to this store and name.
     *
     * @param name tells this move from others of the election, such as {@code 2026-12-to-etcd}: 1 to 128 bytes
     * @throws IllegalArgumentException if a setting is out of its bounds
     */
    public ElectionMove move(String name) {
        return new ElectionMove(name, settings());
    }

    private ElectionSettings settings() {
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
                new UserCodeExecutor(executor == null ? driver.workers() : executor, driver.workers()),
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
