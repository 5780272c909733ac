package io.mandate.verify.programs;

import io.mandate.election.Election;
import io.mandate.election.ElectionBuilder;
import io.mandate.election.Leadership;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Stores;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/** What the programs share. */
public final class Programs {
    /** After this line the test stops the process by SIGTERM. */
    static final String STAYS_ALIVE = "the JVM stays alive";

    /** Longer than a program may run: no load ends a term, and a lease that is not released makes the program fail. */
    static final Duration TTL = Duration.ofMinutes(10);

    /** The longest timeout that a store accepts for a request. */
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final long POLL_NANOS = 20_000_000;

    private Programs() {}

    public static LeaseStore open(String url) {
        return Stores.open(url, TIMEOUT, Programs.class.getClassLoader());
    }

    public static ElectionBuilder shop(LeaseStore store) {
        return Election.on(store).name("shop").ttl(TTL);
    }

    /** Polls until the condition holds. It has no limit, because the test kills a program that takes too long. */
    public static void await(Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    /** Prints whether a thread will keep the JVM alive after {@code main}. Waiting to see it would depend on load. */
    static void endOfMain() {
        boolean held = Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> !thread.isDaemon() && !thread.equals(Thread.currentThread()));
        System.out.println(held ? STAYS_ALIVE : "the JVM ends");
    }

    /**
     * Returns the order in which instances lead the election "shop", if each is closed as soon as it leads. They queue
     * up behind a first leader in the given order, so the result does not depend on how fast they start.
     *
     * @param leaders to which an instance adds its name when its term begins
     */
    static String succession(
            LeaseStore store, List<String> names, Function<String, AutoCloseable> start, BlockingQueue<String> leaders)
            throws Exception {
        Map<String, AutoCloseable> running = new HashMap<>();
        StringJoiner order = new StringJoiner(", ");
        try (Election first = shop(store).priority(100).join()) {
            Leadership held = first.lead().get();
            for (String name : names) {
                running.put(name, start.apply(name));
                await(() -> first.candidates().get().size() == running.size() + 1);
            }
            held.close();
            while (!running.isEmpty()) {
                String leader = leaders.take();
                order.add(leader);
                // An instance that has given way to the leader enters the queue again.
                await(() -> first.candidates().get().size() == running.size());
                Objects.requireNonNull(running.remove(leader), leader).close();
            }
        }
        return order.toString();
    }
}
