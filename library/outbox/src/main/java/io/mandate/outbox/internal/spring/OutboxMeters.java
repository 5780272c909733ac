package io.mandate.outbox.internal.spring;

import io.mandate.outbox.OutboxAdmin;
import io.mandate.outbox.OutboxException;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleBinaryOperator;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * The gauges of the whole table, which are the same on each instance. One reading serves all of them for some seconds.
 */
public final class OutboxMeters implements MeterBinder {
    private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Asked late, because the data source may itself need the registry. */
    private final Supplier<OutboxAdmin> admin;

    private Optional<List<OutboxAdmin.Backlog>> backlog = Optional.empty();
    private long nextNanos = System.nanoTime();

    public OutboxMeters(Supplier<OutboxAdmin> admin) {
        this.admin = admin;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("mandate.outbox.waiting", () -> read(OutboxAdmin.Backlog::waiting, Double::sum))
                .description("Messages that are due or wait for a retry")
                .register(registry);
        Gauge.builder("mandate.outbox.dead", () -> read(OutboxAdmin.Backlog::dead, Double::sum))
                .description("Messages that have failed for good")
                .register(registry);
        Gauge.builder("mandate.outbox.oldest", () -> read(each -> each.oldest().toSeconds(), Math::max))
                .baseUnit("seconds")
                .description("How long the oldest waiting message has been due")
                .register(registry);
    }

    private synchronized double read(ToDoubleFunction<OutboxAdmin.Backlog> value, DoubleBinaryOperator total) {
        if (System.nanoTime() - nextNanos >= 0) {
            try {
                backlog = Optional.of(admin.get().backlog());
            } catch (OutboxException loggedByThePoll) {
                backlog = Optional.empty();
            }
            nextNanos = System.nanoTime() + KEPT_NANOS;
        }
        return backlog.map(all -> all.stream().mapToDouble(value).reduce(0, total))
                .orElse(Double.NaN);
    }
}
