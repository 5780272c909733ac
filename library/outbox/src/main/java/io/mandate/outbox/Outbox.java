package io.mandate.outbox;

import io.mandate.outbox.internal.table.Claims;
import io.mandate.outbox.internal.table.Leases;
import io.mandate.outbox.internal.table.Outcomes;
import io.mandate.outbox.internal.table.Sends;
import io.mandate.outbox.internal.table.Table;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Calls another service if and only if a transaction has committed. {@link #send} stores a message in that transaction,
 * and any instance then passes it to its handler, until the handler succeeds. A call may be repeated after a fault,
 * always with the same {@linkplain Delivery#idempotencyKey key}. Messages have no order.
 *
 * <p>In Spring Boot this is a bean, and handlers are methods with {@link OutboxHandler}. This class is thread-safe.
 *
 * @apiNote For applications with jobs.
 */
public final class Outbox implements AutoCloseable {
    private static final int HANDLERS_MAX = 200;

    final Parts parts;

    private final Duration drainTimeout;
    private final Map<Class<?>, Handler<?>> handlers = new ConcurrentHashMap<>();
    private volatile @Nullable Dispatcher dispatcher;

    private Outbox(Parts parts, Duration drainTimeout) {
        this.parts = parts;
        this.drainTimeout = drainTimeout;
    }

    /** Begins to build an outbox whose table is in the default schema of a data source. */
    public static Builder on(DataSource dataSource, Payloads payloads) {
        return new Builder(dataSource, payloads);
    }

    /** The settings of an outbox. */
    public static final class Builder {
        private final DataSource source;
        private final Payloads payloads;
        private OutboxTransactions transactions;
        private Duration lease = Duration.ofSeconds(30);
        private Duration keysKept = Duration.ofDays(7);
        private Duration drainTimeout = Duration.ofSeconds(25);
        private boolean createsTable = true;

        private Builder(DataSource source, Payloads payloads) {
            this.source = source;
            this.payloads = payloads;
            this.transactions = new PlainTransactions(source);
        }

        /**
         * Sets for how long a dead or frozen instance keeps its messages, from a second to an hour; by default 30 s.
         */
        public Builder lease(Duration lease) {
            this.lease = Bounds.require("the outbox's lease", lease, Duration.ofSeconds(1), Duration.ofHours(1));
            return this;
        }

        /**
         * Sets for how long a key drops further messages after its own was due, from a minute to 10 years; by default a
         * week.
         */
        public Builder keysKept(Duration time) {
            this.keysKept = Bounds.require(
                    "the time for which the outbox keeps keys", time, Duration.ofMinutes(1), Duration.ofDays(3_653));
            return this;
        }

        /** Sets for how long a stop lets calls finish, from a second to an hour; by default 25 s. */
        public Builder drainTimeout(Duration timeout) {
            this.drainTimeout =
                    Bounds.require("the outbox's drain timeout", timeout, Duration.ofSeconds(1), Duration.ofHours(1));
            return this;
        }

        /** Sets whether a missing table is created, as it is by default. */
        public Builder createTable(boolean creates) {
            this.createsTable = creates;
            return this;
        }

        /** Makes the outbox use the transactions of a framework. */
        public Builder transactions(OutboxTransactions ofFramework) {
            this.transactions = ofFramework;
            return this;
        }

        /**
         * Returns an outbox that has no handler yet, and is not started.
         *
         * @throws OutboxException if the database or the table cannot be used
         */
        public Outbox open() {
            try {
                Table table = Table.open(source, createsTable);
                Outcomes outcomes = new Outcomes(table);
                ClassLoader loader = Thread.currentThread().getContextClassLoader();
                return new Outbox(
                        new Parts(
                                table,
                                new Sends(table, keysKept),
                                new Claims(table, outcomes, lease),
                                outcomes,
                                new Leases(table, outcomes, lease, keysKept),
                                new PayloadText(payloads),
                                transactions,
                                loader),
                        drainTimeout);
            } catch (SQLException failure) {
                throw OutboxException.of("the outbox cannot use its database", failure);
            }
        }
    }

    /**
     * Adds the handler of one class of payloads, before the start.
     *
     * @throws IllegalArgumentException if another handler has its name or its class
     */
    public synchronized Outbox add(Handler<?> handler) {
        if (dispatcher != null || handlers.size() == HANDLERS_MAX) {
            throw new IllegalStateException(
                    "an outbox takes up to " + HANDLERS_MAX + " handlers, and only before its start");
        }
        for (Handler<?> other : handlers.values()) {
            if (other.name().equals(handler.name()) || other.type() == handler.type()) {
                throw new IllegalArgumentException("the handlers '" + other.name() + "' and '" + handler.name()
                        + "' have the same name or the same class of payloads: give each its own");
            }
        }
        handlers.put(handler.type(), handler);
        return this;
    }

    /**
     * Stores a message in this thread's transaction of the framework.
     *
     * @param message a payload of a handler's class, or a {@link Message} with one
     * @return false if the message was dropped, because one with its key exists
     * @throws IllegalStateException unless the transaction is open, may write, and is on the table that is polled
     * @throws IllegalArgumentException if no handler has the payload's class, or its JSON has more than 256 KiB
     * @throws OutboxException if the database fails
     */
    public boolean send(Object message) {
        String handler = handlerOf(message);
        return store(parts.transactions().join(() -> tell(started -> started.committed(handler))), handler, message);
    }

    /** As {@link #send(Object)}, in the transaction of a connection, which the caller commits. */
    public boolean send(Connection transaction, Object message) {
        boolean isNew = store(transaction, handlerOf(message), message);
        tell(Dispatcher::sentWithUnseenCommit);
        return isNew;
    }

    private void tell(Consumer<Dispatcher> news) {
        Optional.ofNullable(dispatcher).ifPresent(news);
    }

    private static Message whole(Object message) {
        return message instanceof Message whole ? whole : Message.of(message);
    }

    private String handlerOf(Object message) {
        Class<?> type = whole(message).payload().getClass();
        Handler<?> handler = handlers.get(type);
        if (handler == null) {
            throw new IllegalArgumentException("the outbox has no handler whose parameter is exactly " + type.getName()
                    + ": add one, and send only once the application has all its beans");
        }
        return handler.name();
    }

    private boolean store(Connection transaction, String handler, Object given) {
        Message message = whole(given);
        String payload = parts.payloads().write(message.payload());
        try {
            if (transaction.getAutoCommit()) {
                throw new IllegalStateException(
                        "the connection has auto-commit on: send within the transaction that decides on the message");
            }
            return parts.sends()
                    .add(
                            transaction,
                            handler,
                            payload,
                            message.key(),
                            message.due().toEpochMilli());
        } catch (SQLException failure) {
            throw OutboxException.of("the message was not stored", failure);
        }
    }

    /**
     * Begins to deliver messages on this instance, unless it does already. An outbox that is not started only sends.
     */
    public synchronized void start() {
        if (dispatcher == null) {
            dispatcher = new Dispatcher(parts, handlers());
        }
    }

    /** Returns whether this instance delivers messages. */
    public boolean isStarted() {
        return dispatcher != null;
    }

    List<Handler<?>> handlers() {
        return handlers.values().stream()
                .sorted(Comparator.comparing(Handler::name))
                .toList();
    }

    /** Returns what operators see and decide. */
    public OutboxAdmin admin() {
        return new OutboxAdmin(parts);
    }

    /**
     * Stops the delivery, and waits for the calls in progress up to the drain timeout. The outbox may be started again.
     */
    @Override
    public synchronized void close() {
        Dispatcher started = dispatcher;
        dispatcher = null;
        try {
            if (started != null) {
                started.stop(drainTimeout);
            }
        } catch (InterruptedException impatient) {
            Thread.currentThread().interrupt();
        }
    }
}
