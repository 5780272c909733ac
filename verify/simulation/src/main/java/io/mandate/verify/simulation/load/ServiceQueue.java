package io.mandate.verify.simulation.load;

import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.records.CasStore;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import io.mandate.verify.simulation.lease.RecordsInKeys;
import io.mandate.verify.simulation.shared.InterceptedStore;
import io.mandate.verify.simulation.shared.World;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The finite capacity of a store: requests wait for one of a few servers, which take time for each. It stands for the
 * node that all processes share, or for the pool of connections of one process. Work is counted in units: a request of
 * one key is one.
 */
final class ServiceQueue {
    /** How requests about leases are served. */
    enum Leases {
        /** At once, and by other means than the rest: they need none of the capacity. */
        APART,
        /** By the next server that is free. */
        FIRST,
        /** In the order of their arrival. */
        IN_ORDER
    }

    /**
     * @param servers how many requests are served at a time
     * @param waitingMax further requests are refused at once, except those about leases if they go first
     * @param timeout after which the caller gets a failure
     * @param dropsOverdue whether a request whose caller has left is dropped when its turn comes, or is worked on
     * @param unitsPerKey the work for each key of a batch after the first
     */
    record Model(
            int servers, int waitingMax, Duration timeout, boolean dropsOverdue, Leases leases, double unitsPerKey) {}

    /**
     * Work that was asked for, in units.
     *
     * @param leases the part of it that is about leases, and cannot wait
     */
    record Demand(double all, double leases) {}

    private record Job(double units, CompletableFuture<?> answer, Runnable takeEffect) {}

    private final VirtualTime time;
    private final Model model;
    private final Queue<Job> first = new ArrayDeque<>();
    private final Queue<Job> waiting = new ArrayDeque<>();
    private double nanosPerUnit;
    private int busy;
    private long stoppedUntilNanos;
    private boolean refuses;
    private double units;
    private double leaseUnits;

    /** A queue whose servers take no time. */
    ServiceQueue(VirtualTime time, Model model) {
        this.time = time;
        this.model = model;
    }

    /** Limits what all servers together do in a second. */
    void capacity(double unitsPerSecond) {
        nanosPerUnit = model.servers * 1e9 / unitsPerSecond;
    }

    /**
     * @param refusing whether requests fail at once meanwhile, as if the store were down, or wait, as if it were paused
     */
    void stop(Duration outage, boolean refusing) {
        stoppedUntilNanos = time.nanos() + outage.toNanos();
        refuses = refusing;
        time.after(outage.toNanos(), this::serve);
    }

    /** The demand since the last call. */
    Demand takeDemand() {
        Demand demand = new Demand(units, leaseUnits);
        units = 0;
        leaseUnits = 0;
        return demand;
    }

    /** A connection whose requests go through this queue. */
    LeaseStore before(LeaseStore connection, VirtualScheduler process) {
        return new InterceptedStore(connection) {
            @Override
            protected <A> CompletionStage<A> intercept(Request request, Supplier<CompletionStage<A>> send) {
                return ask(process, request, send);
            }
        };
    }

    private static boolean isAboutLease(InterceptedStore.Request request) {
        String key = request.key();
        return key.isEmpty()
                || (key.startsWith(RecordsInKeys.DIRECTORY)
                        && CasStore.isLease(key.substring(RecordsInKeys.DIRECTORY.length())));
    }

    private <A> CompletionStage<A> ask(
            VirtualScheduler process, InterceptedStore.Request request, Supplier<CompletionStage<A>> send) {
        CompletableFuture<A> answer = new CompletableFuture<>();
        Leases served = isAboutLease(request) ? model.leases : Leases.IN_ORDER;
        double cost = served == Leases.APART ? 0 : 1 + model.unitsPerKey * (request.keys() - 1);
        units += cost;
        leaseUnits += isAboutLease(request) ? cost : 0;
        if (refuses && time.nanos() < stoppedUntilNanos) {
            fail(process, World.MILLI, answer, "the connection was refused");
        } else if (served == Leases.IN_ORDER && waiting.size() >= model.waitingMax) {
            fail(process, 0, answer, "too many requests wait");
        } else {
            Scheduler.Timer timeout = fail(process, model.timeout.toNanos(), answer, "no answer in time");
            Job job = new Job(
                    cost,
                    answer,
                    () -> send.get().whenComplete((value, failure) -> {
                        timeout.cancel();
                        if (failure == null) {
                            answer.complete(value);
                        } else {
                            answer.completeExceptionally(failure);
                        }
                    }));
            enqueue(job, served);
        }
        return answer;
    }

    private static Scheduler.Timer fail(VirtualScheduler process, long nanos, CompletableFuture<?> answer, String why) {
        return process.deliver(nanos, () -> answer.completeExceptionally(new StoreException(why)));
    }

    private void enqueue(Job job, Leases served) {
        if (served == Leases.APART) {
            time.after(stoppedUntilNanos - time.nanos(), () -> {
                if (!isDropped(job)) {
                    job.takeEffect.run();
                }
            });
        } else {
            (served == Leases.FIRST ? first : waiting).add(job);
            serve();
        }
    }

    private boolean isDropped(Job job) {
        return model.dropsOverdue && job.answer.isDone();
    }

    private void serve() {
        while (busy < model.servers && time.nanos() >= stoppedUntilNanos && !(first.isEmpty() && waiting.isEmpty())) {
            Job job = first.isEmpty() ? waiting.remove() : first.remove();
            if (!isDropped(job)) {
                busy++;
                time.after((long) (job.units * nanosPerUnit), () -> {
                    job.takeEffect.run();
                    busy--;
                    serve();
                });
            }
        }
    }
}
