package io.mandate.verify.simulation.store;

import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Request;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A client that gives its writes ids, and repeats each one, at any node, until it has an answer (S3). */
final class SessionClient {
    private static final long MILLIS = 1_000_000;

    private static final long SESSION_ID = Long.MAX_VALUE;

    /** The lease of the session outlasts the simulation. */
    private static final long TTL_MILLIS = 600_000;

    private static final long TIMEOUT_NANOS = 300 * MILLIS;

    private final Environment environment;
    private final HistoryClients clients;
    private final long pauseNanosMax;
    private final BooleanSupplier stopped;
    private long sequence;

    SessionClient(Environment environment, HistoryClients clients, long pauseNanosMax, BooleanSupplier stopped) {
        this.environment = environment;
        this.clients = clients;
        this.pauseNanosMax = pauseNanosMax;
        this.stopped = stopped;
    }

    /** Opens the session, and then writes until it is stopped. */
    void start() {
        new Attempts(new Request(new Command.LeaseGrant(SESSION_ID, TTL_MILLIS), null), this::opened).send();
    }

    private boolean opened(@Nullable Outcome answer, @Nullable Throwable failure) {
        return answer != null;
    }

    private void next() {
        environment.timeline.in(environment.random.nextLong(pauseNanosMax), () -> {
            if (stopped.getAsBoolean()) {
                return;
            }
            HistoryClients.Write write = clients.begin(clients.anyKey());
            Request request = new Request(write.put(0), new Request.RequestId(SESSION_ID, ++sequence));
            new Attempts(request, write::answered).send();
        });
    }

    /** Takes an answer, or the lack of one; returns whether the request is done. */
    private interface Receiver {
        boolean answered(@Nullable Outcome answer, @Nullable Throwable failure);
    }

    /** One request, sent again and again. */
    private final class Attempts {
        private final Request request;
        private final Receiver receiver;
        private boolean done;

        Attempts(Request request, Receiver receiver) {
            this.request = request;
            this.receiver = receiver;
        }

        void send() {
            if (!done) {
                clients.call(
                        environment.anyMachine(),
                        at -> at.replica().propose(request).whenComplete(this::answered));
                environment.timeline.in(TIMEOUT_NANOS, this::send);
            }
        }

        private void answered(@Nullable Outcome answer, @Nullable Throwable failure) {
            if (!done && receiver.answered(answer, failure)) {
                done = true;
                next();
            }
        }
    }
}
