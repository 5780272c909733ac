package example.programs;

import static io.mandate.testkit.Eventually.eventually;

import example.jobs.Database;
import io.mandate.election.Election;
import io.mandate.election.JobStatus;
import io.mandate.election.Jobs;
import io.mandate.election.Leader;
import io.mandate.election.Run;
import io.mandate.election.Term;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.SimulatedStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** The instances of an application, which share a store and databases. There are two between the scenarios. */
final class Fleet implements AutoCloseable {
    /** All that the application's user can observe of a scenario. */
    record Outcome(List<String> results, Map<String, String> tables) {}

    /** The jobs beside the program and the frequent job: more than a pool has connections. */
    static final int OTHER_JOBS = 12;

    private static final int SIZE = 2;
    private static final int OTHERS_HAND_OVERS = 30;

    final Databases databases;

    /** A store in the database would borrow from the job's pool. */
    final InMemoryStore store = SimulatedStore.inMemory();

    final Jobs jobs = Jobs.of(store, "shop");

    /** The failures of jobs that no scenario has asked for. */
    final List<String> failures = new CopyOnWriteArrayList<>();

    private final boolean isGuarded;
    private final Election observer = Election.on(store).name("shop").join();
    private final List<Member> members = new ArrayList<>();

    /** Completes the shutdowns and brings back the contexts that were put aside. */
    private final List<Runnable> afterAct = new ArrayList<>();

    private final AtomicReference<Act> due = new AtomicReference<>();
    private final AtomicReference<Act> latest = new AtomicReference<>();
    private final Map<String, Runnable> otherWork = new ConcurrentHashMap<>();
    private final AtomicLong latestTokenInDatabases = new AtomicLong();
    private int started;

    Fleet(Database server, boolean isGuarded) {
        this.databases = new Databases(server);
        this.isGuarded = isGuarded;
    }

    Outcome play(Scenario scenario) {
        databases.reset();
        List<String> results = new ArrayList<>();
        for (Consumer<Act> step : scenario.event().steps) {
            while (members.size() < SIZE) {
                add(OTHER_JOBS);
            }
            results.addAll(new Act(this, scenario).play(step));
            endAct();
        }
        results.addAll(failures);
        return new Outcome(results, databases.tables());
    }

    private void endAct() {
        afterAct.forEach(Runnable::run);
        afterAct.clear();
    }

    List<Member> members() {
        return List.copyOf(members);
    }

    /** Starts an instance, and waits until it campaigns. */
    void add(int otherJobs) {
        String name = "instance-" + ++started;
        members.add(new Member(this, name, isGuarded, otherJobs));
        awaitCandidate(name);
    }

    private void awaitCandidate(String name) {
        eventually(name + " campaigns", () -> observer.candidates().get(), names -> names.contains(name));
    }

    /** Shuts down an instance that has no work under way. */
    void remove(Member member) {
        members.remove(member);
        member.requestsEnded.complete(true);
        member.app().close();
    }

    /** Begins a graceful shutdown, which ends after the act. */
    void shutDown(Member member) {
        members.remove(member);
        CompletableFuture<Void> closed = inNewThread(member.app()::close);
        afterAct.add(() -> {
            member.requestsEnded.complete(true);
            eventually("the instance has shut down", closed::isDone);
            closed.join();
        });
    }

    /** Stops a context's candidates until the act ends, as {@code @AutoConfigureMandate} does with an idle context. */
    void putAside(Member member) {
        String name = member.election().candidate();
        CompletableFuture<Void> stopped = inNewThread(member.candidates()::stop);
        afterAct.add(() -> {
            eventually("the candidates have stopped", stopped::isDone);
            stopped.join();
            member.candidates().start();
            awaitCandidate(name);
        });
    }

    private static CompletableFuture<Void> inNewThread(Runnable work) {
        return CompletableFuture.runAsync(work, task -> new Thread(task).start());
    }

    /** Lets the next slot of the program's job run an act. */
    void makeDue(Act act) {
        latest.set(act);
        due.set(act);
    }

    /** A run that an operator has requested repeats the latest act's program. */
    Optional<Act> dueIn(Run run) {
        return Optional.ofNullable(run.requested() ? latest.get() : due.getAndSet(null));
    }

    void runOtherJob(int index, Runnable work) {
        otherWork.put(Member.otherJob(index), work);
        jobs.runNow(Member.otherJob(index)).join();
    }

    Optional<Runnable> workOf(Run run) {
        return Optional.ofNullable(otherWork.remove(run.job()));
    }

    JobStatus status(String job) {
        return jobs.status(job).join();
    }

    Optional<Leader> leader() {
        return observer.leader().join();
    }

    void hasUsedDatabases(Term term) {
        latestTokenInDatabases.accumulateAndGet(term.token(), Math::max);
    }

    void awaitSuccessorOf(Term term) {
        eventually("a successor has used the databases", () -> latestTokenInDatabases.get() > term.token());
    }

    /** Begins and ends terms of another election in the same store, which takes longer on a busy machine. */
    void letOthersHandOver() {
        try (Election other =
                Election.on(store).name("other").ttl(Duration.ofMinutes(5)).join()) {
            for (int term = 0; term < OTHERS_HAND_OVERS; term++) {
                other.whileLeadingAsync(Term::token).join();
            }
        }
    }

    @Override
    public void close() {
        try (databases;
                store;
                observer) {
            try {
                endAct();
            } finally {
                members().forEach(this::remove);
            }
        }
    }
}
