package io.mandate.spring.boot.generated;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.scheduling.Trigger;
import reactor.core.publisher.Mono;

/** The work of a generated application's jobs, which is to note where and how they run. Thread-safe. */
public final class Probe {
    /** Lines that begin with the name of a job and the kind of the fact. */
    final Set<String> facts = new ConcurrentSkipListSet<>();

    final AtomicBoolean holdsNextRun = new AtomicBoolean();
    final CompletableFuture<Boolean> held = new CompletableFuture<>();
    final Set<String> besideHeld = new ConcurrentSkipListSet<>();
    final CountDownLatch release = new CountDownLatch(1);
    final CompletableFuture<Boolean> wasInterrupted = new CompletableFuture<>();
    final AtomicInteger openStreams = new AtomicInteger();

    private final Map<String, Integer> runs = new ConcurrentHashMap<>();
    private final ThreadLocal<String> user = ThreadLocal.withInitial(() -> "nobody");
    private final ObservationRegistry observations = ObservationRegistry.create();

    Probe() {
        observations.observationConfig().observationHandler(new ObservationHandler<>() {
            @Override
            public boolean supportsContext(Observation.Context context) {
                return true;
            }

            @Override
            public void onStop(Observation.Context context) {
                String job = Optional.ofNullable(context.getLowCardinalityKeyValue("code.function"))
                        .map(function -> function.getValue())
                        .orElse("unknown");
                facts.add("%s observed as %s %s below %s"
                        .formatted(job, context.getName(), context.getAllKeyValues(), context.getParentObservation()));
            }
        });
    }

    /** Returns a trigger that counts its own answers, as one does that takes its times from a queue. */
    public static Trigger times(int count) {
        AtomicInteger left = new AtomicInteger(count);
        return last -> left.getAndDecrement() > 0 ? Instant.now().plusMillis(100) : null;
    }

    public ObservationRegistry observations() {
        return observations;
    }

    /** Notes a run, and throws its failure. The compiler lets a caller leave a checked one undeclared. */
    @SuppressWarnings("unchecked")
    public <T extends Throwable> void run(String job, @Nullable Throwable failure) throws T {
        String observation = Optional.ofNullable(observations.getCurrentObservation())
                .map(current -> current.getContext().getName())
                .orElse("no observation");
        facts.add(job + " ran " + place() + " in " + observation);
        runs.merge(job, 1, Integer::sum);
        if (job.equals(GeneratedApplication.HELD)) {
            holdIfAsked();
        } else if (held.isDone() && !wasInterrupted.isDone()) {
            besideHeld.add(job);
        }
        if (failure != null) {
            throw (T) failure;
        }
    }

    /** Returns a stream that notes a run when it is subscribed to, and ends on another thread. */
    public Mono<Long> stream(String job, @Nullable Throwable failure) {
        return Mono.fromRunnable(() -> run(job, null))
                .then(Mono.delay(Duration.ofMillis(5)))
                .flatMap(tick -> failure == null ? Mono.just(tick) : Mono.error(failure));
    }

    /** Returns a stream that ends only if it is cancelled, as that of a queue's consumer does. */
    public Mono<Void> endlessStream(String job) {
        return Mono.<Void>never()
                .doOnSubscribe(subscription -> {
                    openStreams.incrementAndGet();
                    run(job, null);
                })
                .doOnCancel(openStreams::decrementAndGet);
    }

    public Runnable decorate(Runnable task) {
        return () -> {
            String outer = user.get();
            user.set("system for " + outer);
            try {
                task.run();
            } finally {
                user.set(outer);
            }
        };
    }

    /** The message of a job's failure is the job's name. */
    public void handle(Throwable failure) {
        Throwable cause = NestedExceptionUtils.getMostSpecificCause(failure);
        facts.add("%s handled %s from %s %s".formatted(cause.getMessage(), failure.getClass(), cause, place()));
    }

    int runsOf(String job) {
        return runs.getOrDefault(job, 0);
    }

    private void holdIfAsked() {
        if (holdsNextRun.getAndSet(false)) {
            held.complete(true);
            try {
                release.await();
                wasInterrupted.complete(false);
            } catch (InterruptedException interrupted) {
                wasInterrupted.complete(true);
            }
        }
    }

    private String place() {
        Thread thread = Thread.currentThread();
        return "on " + thread.getName().replaceAll("\\d+", "N") + (thread.isDaemon() ? " (daemon)" : "") + " as "
                + user.get();
    }
}
