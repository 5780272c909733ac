package io.mandate.verify.nemesis.cluster;

import static io.mandate.testkit.Eventually.holdsWithin;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.mandate.etcdapi.LeaseGrantRequest;
import io.mandate.etcdapi.LeaseGrantResponse;
import io.mandate.etcdapi.LeaseGrpc;
import io.mandate.etcdapi.LeaseKeepAliveRequest;
import io.mandate.etcdapi.LeaseLeasesRequest;
import io.mandate.verify.nemesis.rig.Journal;
import io.mandate.verify.process.Pause;
import io.mandate.verify.process.ProcessCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Clients that hold leases through any node, and renew them at any time up to their deadlines. A lease must last for
 * its TTL after its last acknowledged renewal was sent, and must end when nobody renews it.
 */
final class LeaseHolders implements AutoCloseable {
    private static final int HOLDERS = 6;
    private static final int TTL_SECONDS_MIN = 2;
    private static final int TTL_SECONDS_MAX = 6;
    private static final int RENEWALS_PER_LEASE = 8;
    private static final Duration PAUSE_AFTER_ERROR = Duration.ofMillis(100);
    private static final Duration EXPIRY_TIMEOUT = Duration.ofSeconds(30);

    private final ProcessCluster cluster;
    private final Journal journal;
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicLong renewals = new AtomicLong();
    private volatile boolean closed;

    LeaseHolders(ProcessCluster cluster, Journal journal, long seed) {
        this.cluster = cluster;
        this.journal = journal;
        for (int holder = 0; holder < HOLDERS; holder++) {
            SplittableRandom random = new SplittableRandom(seed * HOLDERS + holder);
            threads.add(new Thread(() -> holdOneAfterAnother(random), "lease-holder"));
        }
        threads.forEach(Thread::start);
    }

    private void holdOneAfterAnother(SplittableRandom random) {
        while (!closed) {
            long sentNanos = System.nanoTime();
            try {
                hold(grant(random), sentNanos, random);
            } catch (StatusRuntimeException notGranted) {
                Pause.of(PAUSE_AFTER_ERROR);
            }
        }
    }

    private LeaseGrantResponse grant(SplittableRandom random) {
        return stub(random)
                .leaseGrant(LeaseGrantRequest.newBuilder()
                        .setTTL(random.nextInt(TTL_SECONDS_MIN, TTL_SECONDS_MAX + 1))
                        .build());
    }

    private void hold(LeaseGrantResponse lease, long grantSentNanos, SplittableRandom random) {
        long ttlNanos = TimeUnit.SECONDS.toNanos(lease.getTTL());
        long deadlineNanos = grantSentNanos + ttlNanos;
        for (int renewal = 0; renewal < RENEWALS_PER_LEASE; renewal++) {
            if (holdsWithin(Duration.ofNanos(random.nextLong(ttlNanos)), () -> closed)) {
                return;
            }
            long sentNanos = System.nanoTime();
            try {
                if (!renew(lease, random)) {
                    judgeEnd(lease, deadlineNanos - System.nanoTime());
                    return;
                }
                deadlineNanos = sentNanos + ttlNanos;
                renewals.incrementAndGet();
            } catch (StatusRuntimeException unknown) {
                // The deadline stays.
            }
        }
    }

    /** One request on a stream of its own. */
    private boolean renew(LeaseGrantResponse lease, SplittableRandom random) {
        LeaseGrpc.LeaseBlockingStub stub = stub(random);
        var answers = ClientCalls.blockingServerStreamingCall(
                stub.getChannel(),
                LeaseGrpc.getLeaseKeepAliveMethod(),
                stub.getCallOptions(),
                LeaseKeepAliveRequest.newBuilder().setID(lease.getID()).build());
        List<Long> ttls = new ArrayList<>();
        answers.forEachRemaining(answer -> ttls.add(answer.getTTL()));
        if (ttls.isEmpty()) {
            throw Status.UNAVAILABLE.asRuntimeException();
        }
        return ttls.get(0) > 0;
    }

    private void judgeEnd(LeaseGrantResponse lease, long leftNanos) {
        if (leftNanos > 0) {
            journal.found("LEASE_ENDED_EARLY: lease " + Long.toHexString(lease.getID()) + " of " + lease.getTTL()
                    + " s was not found " + TimeUnit.NANOSECONDS.toMillis(leftNanos) + " ms before its deadline");
        }
    }

    private LeaseGrpc.LeaseBlockingStub stub(SplittableRandom random) {
        Channel channel = cluster.node(random.nextInt(cluster.size())).channel();
        return LeaseGrpc.newBlockingStub(channel).withDeadlineAfter(1, TimeUnit.SECONDS);
    }

    /** After {@link #close}. Returns the number of acknowledged renewals. */
    long requireAllEnded() {
        boolean ended = holdsWithin(
                EXPIRY_TIMEOUT,
                () -> LeaseGrpc.newBlockingStub(
                                cluster.node(cluster.awaitLeader()).channel())
                        .withDeadlineAfter(EXPIRY_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                        .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
                        .getLeasesList()
                        .isEmpty());
        if (!ended) {
            journal.found("LEASE_NEVER_ENDED: one is left " + EXPIRY_TIMEOUT.toSeconds() + " s after the last renewal");
        }
        return renewals.get();
    }

    @Override
    public void close() {
        closed = true;
        holdsWithin(EXPIRY_TIMEOUT, () -> threads.stream().noneMatch(Thread::isAlive));
    }
}
