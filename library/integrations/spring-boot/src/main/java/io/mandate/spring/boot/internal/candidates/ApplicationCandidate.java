package io.mandate.spring.boot.internal.candidates;

import io.mandate.election.Election;
import io.mandate.election.LeaderSchedule;
import io.mandate.election.Term;
import io.mandate.election.TermEnd;
import io.mandate.election.internal.run.Lasting;
import io.mandate.election.internal.run.RunContext;
import io.mandate.election.internal.run.Terms;
import io.mandate.election.spi.jdbc.ThreadScope;
import io.mandate.election.spi.retry.LogText;
import io.mandate.spring.boot.Elections;
import io.mandate.spring.boot.LeaderOnly;
import io.mandate.spring.boot.LeadershipGainedEvent;
import io.mandate.spring.boot.LeadershipLostEvent;
import io.mandate.spring.boot.MandateConfigurationException;
import io.mandate.spring.boot.internal.calls.Admission;
import io.mandate.spring.boot.internal.calls.Calls;
import io.mandate.spring.boot.internal.jobs.JobDefinition;
import io.mandate.spring.boot.internal.jobs.JobRegistry;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.Lifecycle;
import org.springframework.context.Phased;
import org.springframework.context.SmartLifecycle;

/**
 * The candidate of this application instance in one election. {@link ApplicationCandidates} creates and starts it.
 *
 * <p>When a term begins, the candidate admits calls of {@link LeaderOnly} methods, starts the leader-only beans, and
 * publishes a {@link LeadershipGainedEvent}. Before it hands over, it stops the beans, waits for running calls and
 * jobs, and publishes a {@link LeadershipLostEvent}. This class is thread-safe.
 */
public final class ApplicationCandidate {
    private static final Logger LOG = LoggerFactory.getLogger(ApplicationCandidate.class);

    /**
     * How long the leader's thread waits for the interruption that immediately follows the end of its term. If the
     * thread did not wait, the interruption could arrive while it stops the beans.
     */
    private static final long INTERRUPTION_MILLIS_MAX = 100;

    private final String name;
    private final ApplicationEventPublisher events;
    private final JobRegistry jobs;
    private final List<Lifecycle> beans = new CopyOnWriteArrayList<>();

    private final LeaderWork work;

    private final NextLeader nextLeader = new NextLeader();
    private final AtomicInteger scheduledMethods = new AtomicInteger();

    /** The beans that the present term has started, the last one first. Guarded by itself. */
    private final Deque<Lifecycle> started = new ArrayDeque<>();

    private volatile @Nullable Election election;
    private volatile @Nullable TermCalls calls;

    ApplicationCandidate(String name, ApplicationEventPublisher events) {
        this.name = name;
        this.work = new LeaderWork(name);
        this.jobs = new JobRegistry(name);
        this.events = events;
    }

    /** Returns the name of the election. */
    public String name() {
        return name;
    }

    /**
     * Returns the underlying election. The result is empty until the application has started, and if
     * {@code mandate.enabled} is false.
     */
    public Optional<Election> election() {
        return Optional.ofNullable(election);
    }

    /** Returns the schedules of this election's jobs. The list is empty until the application has started. */
    public List<LeaderSchedule> schedules() {
        return jobs.schedules();
    }

    /**
     * Stops a hand-over from waiting for the open transactions of the current thread that have called
     * {@link LeaderOnly} methods. Those transactions may then commit after the term has ended.
     *
     * <p>This method is meant for a test that runs within a transaction and requests a hand-over, which would otherwise
     * wait for the test itself.
     */
    public void releaseFromTransactions() {
        Calls.transactionsOfThread().open().forEach(transaction -> transaction.release(this));
    }

    public void add(Lifecycle bean) {
        beans.add(bean);
        beans.sort(Comparator.comparingInt(each -> each instanceof Phased phased ? phased.getPhase() : 0));
    }

    public JobRegistry jobs() {
        return jobs;
    }

    boolean hasWork() {
        return !jobs.declared().isEmpty() || !beans.isEmpty();
    }

    /** Whether this instance is in the election: from its startup until its shutdown, unless elections are off. */
    public boolean campaigns() {
        return nextLeader.campaigns();
    }

    public boolean knowsLeader() {
        return nextLeader.isOtherKnown();
    }

    /**
     * Counts a job of Spring's scheduler towards the weight. It ranks as a leader-only method, which it is without the
     * guard.
     */
    public void addScheduledMethod() {
        scheduledMethods.incrementAndGet();
    }

    public LeaderWork work() {
        return work;
    }

    /**
     * Returns how much leader work this instance has. Among candidates of equal priority, the one with the larger
     * weight is preferred as the leader.
     */
    private int weight() {
        return work.size()
                + scheduledMethods.get()
                + (int) jobs.declared().stream()
                        .map(JobDefinition::timing)
                        .filter(timing -> !timing.spread() && timing.policies().partitions() == 1)
                        .count();
    }

    /**
     * Admits a call to the current term. The result is empty if this instance does not lead or admits no more calls.
     */
    private Optional<Admission> admitNow() {
        return Optional.ofNullable(calls).flatMap(TermCalls::admit);
    }

    /**
     * Admits a call, which the only instance must not skip. It first waits for the {@link NextLeader} if none is known.
     * If that wait fails, a task of lasting work goes on under its old term. A leader that hands over admits calls
     * while it waits for lasting work, whose own threads may be making them.
     */
    public Optional<Admission> admit(Terms caller) {
        nextLeader.await(
                () -> Optional.ofNullable(calls).filter(TermCalls::isOpen).isPresent()
                        || validTerm().filter(Lasting::existsIn).isPresent());
        return admitNow()
                .or(() -> validTerm()
                        .filter(Lasting::existsIn)
                        .or(() -> caller.lastingIn(name).map(Lasting::term).filter(old -> !knowsLeader()))
                        .map(Admission::ofCaller));
    }

    private Optional<Term> validTerm() {
        return Optional.ofNullable(calls)
                .map(TermCalls::term)
                .filter(term -> !term.remaining().isZero());
    }

    /**
     * Admits a call from work that already runs in this term, even during a hand-over. The call gets its own admission
     * if possible, because work that it defers may outlast its caller.
     */
    public Admission admitWithin(Term term) {
        return Optional.ofNullable(calls)
                .filter(present -> present.term() == term)
                .flatMap(TermCalls::admit)
                .orElseGet(() -> Admission.ofCaller(term));
    }

    void start(Elections elections) {
        Election joined;
        try {
            joined = elections
                    .named(name)
                    .weight(weight(), work.essentialSize() + scheduledMethods.get())
                    .join();
        } catch (IllegalArgumentException refused) {
            throw new MandateConfigurationException(
                    refused, "Correct the properties mandate.* of election '" + name + "'.");
        }
        nextLeader.campaignsIn(joined);
        election = joined;
        stopBeansOfNoTerm();
        jobs.startIn(joined);
        joined.runInEveryTerm(this::lead);
        work.compareIn(joined);
    }

    /** Stops the leader-only beans that no term has started, because a manual start of the context starts all beans. */
    void stopBeansOfNoTerm() {
        synchronized (started) {
            beans.stream()
                    .filter(bean -> started.stream().noneMatch(own -> own == bean) && bean.isRunning())
                    .forEach(Lifecycle::stop);
        }
    }

    CompletableFuture<Void> stop(Function<Election, CompletableFuture<Void>> close) {
        nextLeader.campaignsIn(null);
        jobs.left();
        return election().map(close).orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    private void lead(Term term) {
        TermCalls admitted = new TermCalls(term);
        calls = admitted;
        nextLeader.leadsHere(term.token());
        work.publish(term);
        boolean announced = false;
        try (var _ = RunContext.current().in(term).enter()) {
            for (Lifecycle bean : beans) {
                synchronized (started) {
                    started.push(bean);
                }
                bean.start();
            }
            announced = true;
            announceGain(term);
            if (term.remaining().isZero()) {
                // Wait for the interruption, which comes unless a listener or a bean has already swallowed it.
                TimeUnit.MILLISECONDS.sleep(INTERRUPTION_MILLIS_MAX);
            } else {
                term.resignRequested().get();
            }
        } catch (InterruptedException
                | ExecutionException over) { // The term has ended. The clean-up below is the same as in a hand-over.
        } finally {
            try (var _ = enterCleanUp(term)) {
                drain(admitted);
                if (announced) {
                    announceLoss(term);
                }
            }
        }
    }

    private static ThreadScope enterCleanUp(Term term) {
        RunContext context = RunContext.current();
        return context.with(context.terms().with(term).cleaningUp()).enter();
    }

    /** Publishes the event, and stops the beans at the term's end even if a listener is still running. */
    private void announceGain(Term term) {
        CompletableFuture<Void> stopInstead = term.ended().thenRun(() -> {
            try (var _ = enterCleanUp(term)) {
                stopBeans(term);
            }
        });
        try {
            events.publishEvent(new LeadershipGainedEvent(term));
        } finally {
            stopInstead.cancel(false);
        }
    }

    /**
     * Stops the beans and then waits for running calls. The beans come first, because they may make calls until they
     * have stopped.
     */
    private void drain(TermCalls admitted) {
        stopBeans(admitted.term());
        admitted.close();
        try {
            if (!admitted.term().remaining().isZero()) {
                admitted.await();
            }
        } catch (InterruptedException overdue) {
            LOG.warn("leader-calls-still-run election={} remedy=\"raise mandate.drain-timeout\"", LogText.word(name));
        }
    }

    private void stopBeans(Term term) {
        synchronized (started) {
            TermCalls latest = calls;
            if (latest == null || latest.term() != term) {
                return; // the started beans belong to a later term
            }
            for (Lifecycle bean = started.poll(); bean != null; bean = started.poll()) {
                try {
                    stopBean(bean);
                } catch (InterruptedException overdue) {
                    Thread.currentThread().interrupt();
                } catch (RuntimeException failed) {
                    LOG.error(
                            "leader-bean-did-not-stop election={} bean={}",
                            LogText.word(name),
                            LogText.word(bean),
                            failed);
                }
            }
        }
    }

    private static void stopBean(Lifecycle bean) throws InterruptedException {
        if (bean instanceof SmartLifecycle smart && smart.isRunning()) {
            CountDownLatch stopped = new CountDownLatch(1);
            smart.stop(stopped::countDown);
            stopped.await();
        } else {
            bean.stop();
        }
    }

    private void announceLoss(Term term) {
        try {
            events.publishEvent(new LeadershipLostEvent(
                    term, term.remaining().isZero() ? term.ended().join() : TermEnd.RESIGNED));
        } catch (RuntimeException failed) {
            LOG.error(
                    "lost-event-failed election={} consequence=\"later listeners were not called\"",
                    LogText.word(name),
                    failed);
        }
    }
}
