package io.mandate.spring.boot;

import io.mandate.election.Election;
import io.mandate.election.LeaderSchedule;
import io.mandate.election.Term;
import io.mandate.election.TermEnd;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.Lifecycle;
import org.springframework.context.Phased;
import org.springframework.context.SmartLifecycle;

/**
 * This instance's part in one election. In each term it admits calls, starts the beans, and publishes an event. Before
 * it hands over, it stops the beans, waits for calls and jobs, and publishes another event. Thread-safe.
 */
public final class ApplicationCandidate {
    private static final Logger LOG = LoggerFactory.getLogger(ApplicationCandidate.class);

    private final String name;
    private final ApplicationEventPublisher events;
    private final List<LeaderJob> jobs = new CopyOnWriteArrayList<>();
    private final List<Lifecycle> beans = new CopyOnWriteArrayList<>();
    private volatile List<LeaderSchedule> schedules = List.of();
    private volatile @Nullable Election election;
    private volatile @Nullable TermCalls calls;

    ApplicationCandidate(String name, ApplicationEventPublisher events) {
        this.name = name;
        this.events = events;
    }

    /** The name of the election. */
    public String name() {
        return name;
    }

    /** The candidate, to see the leader and the history, and to resign; empty before the application has started. */
    public Optional<Election> election() {
        return Optional.ofNullable(election);
    }

    /** The schedules of the {@link LeaderScheduled} methods. */
    public List<LeaderSchedule> schedules() {
        return schedules;
    }

    void add(LeaderJob job) {
        jobs.add(job);
    }

    void add(Lifecycle bean) {
        beans.add(bean);
        beans.sort(Comparator.comparingInt(each -> each instanceof Phased phased ? phased.getPhase() : 0));
    }

    boolean hasWork() {
        return !jobs.isEmpty() || !beans.isEmpty();
    }

    /** Null while this instance admits no calls. */
    @Nullable
    TermCalls enterCall() {
        TermCalls present = calls;
        return present != null && present.enter() ? present : null;
    }

    void start(Elections elections) {
        Election joined;
        try {
            joined = elections.named(name).join();
        } catch (IllegalArgumentException refused) {
            throw new MandateConfigurationException(
                    refused, "Correct the properties mandate.* of election '" + name + "'.");
        }
        election = joined;
        // A start of the context by hand starts all beans.
        beans.stream().filter(Lifecycle::isRunning).forEach(Lifecycle::stop);
        schedules = jobs.stream().map(job -> job.startIn(joined)).toList();
        joined.runInEveryTerm(this::lead);
    }

    CompletableFuture<Void> stop() {
        return election().map(Election::closeAsync).orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    private void lead(Term term) throws ExecutionException {
        CurrentTerm current = CurrentTerm.enter(term);
        TermCalls admitted = new TermCalls(term);
        calls = admitted;
        Deque<Lifecycle> started = new ArrayDeque<>();
        boolean announced = false;
        try {
            for (Lifecycle bean : beans) {
                started.push(bean);
                bean.start();
            }
            announced = true;
            events.publishEvent(new LeadershipGainedEvent(term));
            term.resignRequested().get();
        } catch (InterruptedException over) {
            // What follows is the same as in a hand-over.
        } finally {
            try {
                current.beginCleanUp();
                drain(started, admitted);
                if (announced) {
                    announceLoss(term);
                }
            } finally {
                current.leave();
            }
        }
    }

    /** Beans first, because they may make calls until they have stopped. */
    private void drain(Deque<Lifecycle> started, TermCalls admitted) {
        for (Lifecycle bean : started) {
            try {
                stopBean(bean);
            } catch (InterruptedException overdue) {
                Thread.currentThread().interrupt();
            } catch (RuntimeException failed) {
                LOG.error("leader-bean-did-not-stop election={} bean={}", name, bean, failed);
            }
        }
        admitted.close();
        try {
            if (!admitted.term().remaining().isZero()) {
                admitted.await();
            }
        } catch (InterruptedException overdue) {
            LOG.warn("leader-calls-still-run election={} remedy=\"raise mandate.drain-timeout\"", name);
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
            LOG.error("lost-event-failed election={} consequence=\"later listeners were not called\"", name, failed);
        }
    }
}
