package io.mandate.console.store;

import io.mandate.console.view.ElectionView;
import io.mandate.console.view.Fields;
import io.mandate.console.view.JobView;
import io.mandate.console.view.PartitionView;
import io.mandate.console.view.Query;
import io.mandate.console.view.StoredKey;
import io.mandate.console.view.Viewer;
import io.mandate.console.view.Views;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.RefusedRequestException;
import io.mandate.election.store.StoreException;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The back end of a web console that runs outside a Mandate node. It returns JSON views of a store's elections,
 * partitions and jobs, and manages jobs. Methods block, and report errors as a {@link Refusal}. Thread-safe.
 *
 * @apiNote For integrations.
 */
public final class StoreConsole implements AutoCloseable {
    /** The maximum number of elections and workloads that are read by name. */
    public static final int NAMES_MAX = 200;

    /** The timeout for the store, which is shorter than the browser's timeout for the request. */
    private static final long WAIT_SECONDS_MAX = 10;

    /** The maximum number of concurrent job actions, each of which opens a connection to the store. */
    private static final int ACTIONS_MAX = 2;

    private record Everybody(boolean manages) implements Viewer {
        @Override
        public boolean mayReadPrefix(String prefix) {
            return true;
        }

        @Override
        public boolean mayRead(StoredKey key) {
            return true;
        }

        @Override
        public boolean maySteer(StoredKey record) {
            return manages;
        }
    }

    private final ShownStore store;
    private final Supplier<List<String>> names;
    private final Everybody viewer;
    private final LongSupplier clock;
    private final Map<Integer, SharedPoll> polls = new ConcurrentHashMap<>();
    private final Semaphore actions = new Semaphore(ACTIONS_MAX);

    /**
     * Creates a console, without sending a request to the store.
     *
     * @param names supplies the names of the elections and workloads to show; an empty list shows all
     */
    public StoreConsole(ShownStore store, Supplier<List<String>> names, boolean allowsActions) {
        this(store, names, allowsActions, System::nanoTime);
    }

    /** Creates a console that reads the given clock instead of {@link System#nanoTime}. */
    public StoreConsole(ShownStore store, Supplier<List<String>> names, boolean allowsActions, LongSupplier clock) {
        this.store = store;
        this.names = names;
        this.viewer = new Everybody(allowsActions);
        this.clock = clock;
    }

    /** Returns the JSON of a view, as a node's gateway sends it. */
    public String view(int group, String section, Query request) {
        Views.refusalOf(request).ifPresent(why -> {
            throw new Refusal(Refusal.BAD_REQUEST, why);
        });
        SharedPoll.Reading reading = await(poll(group).reading());
        long ageMillis = TimeUnit.NANOSECONDS.toMillis(clock.getAsLong() - reading.atNanos());
        Fields view = switch (section) {
            case "ELECTIONS" ->
                ElectionView.of(
                        reading.index(), request, viewer, id -> reading.keys().lease(id, ageMillis));
            case "PARTITIONS" -> PartitionView.of(reading.index(), request, viewer);
            case "JOBS" -> JobView.of(reading.index(), request, viewer);
            default ->
                throw new Refusal(
                        Refusal.BAD_REQUEST,
                        "only a node's own console has further sections: ask for ELECTIONS, PARTITIONS or JOBS");
        };
        view.with("node", reading.store())
                .with("groups", reading.groups())
                .with("home_group", reading.homeGroup())
                .with("has_leader", true)
                .with("now_millis", System.currentTimeMillis())
                .with("notice", reading.keys().notices());
        return new Fields().with("result", view).json();
    }

    /** Returns the poller of a group. The number is checked first, so that requests cannot create unlimited pollers. */
    private SharedPoll poll(int group) {
        if (group != 0 && !polls.containsKey(group)) {
            int groups = await(poll(0).reading()).groups();
            if (group >= groups) {
                throw new Refusal(
                        Refusal.BAD_REQUEST, "there is no group " + group + ": choose one from 0 to " + (groups - 1));
            }
        }
        return polls.computeIfAbsent(group, asked -> new SharedPoll(store, asked, names, clock));
    }

    /**
     * Manages a job as {@link JobView#steer} does. The request is refused unless actions are allowed and the console
     * shows the job's election.
     */
    public void steer(int group, String election, String job, String action) {
        if (!viewer.manages) {
            throw new Refusal(Refusal.FORBIDDEN, "this console only reads: start it with --allow-actions and a token");
        }
        List<String> shown = names.get();
        if (!shown.isEmpty() && !shown.contains(election)) {
            throw new Refusal(
                    Refusal.FORBIDDEN, "this console shows only " + shown + ": add the election to its names");
        }
        SharedPoll poll = poll(group);
        if (!actions.tryAcquire()) {
            throw new Refusal(Refusal.STORE_UNAVAILABLE, ACTIONS_MAX + " actions are under way: try again after them");
        }
        try {
            LeaseStore writable = store.open(group);
            try {
                await(JobView.steer(writable, election, job, action));
            } finally {
                store.close(writable);
            }
        } catch (IllegalArgumentException | StoreException failure) {
            throw refusal(failure);
        } finally {
            actions.release();
            poll.outdate();
        }
    }

    private static <A> A await(CompletableFuture<A> answer) {
        try {
            return answer.get(WAIT_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (ExecutionException failed) {
            throw refusal(Causes.unwrap(Objects.requireNonNullElse(failed.getCause(), failed)));
        } catch (TimeoutException silent) {
            throw new Refusal(
                    Refusal.STORE_UNAVAILABLE,
                    "the store has not answered within " + WAIT_SECONDS_MAX + " s: see whether it works");
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new Refusal(Refusal.STORE_UNAVAILABLE, "the console is stopping");
        }
    }

    private static Refusal refusal(Throwable failure) {
        if (failure instanceof Refusal own) {
            return own;
        }
        String why = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
        if (failure instanceof NoSuchElementException) {
            return new Refusal(Refusal.NOT_FOUND, why);
        }
        boolean isWrong = failure instanceof IllegalArgumentException || failure instanceof RefusedRequestException;
        return new Refusal(isWrong ? Refusal.BAD_REQUEST : Refusal.STORE_UNAVAILABLE, why);
    }

    @Override
    public void close() {
        polls.values().forEach(SharedPoll::close);
    }
}
