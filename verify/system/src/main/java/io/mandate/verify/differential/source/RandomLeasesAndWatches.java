package io.mandate.verify.differential.source;

import com.google.protobuf.ByteString;
import io.mandate.etcdapi.LeaseGrantRequest;
import io.mandate.etcdapi.LeaseRevokeRequest;
import io.mandate.etcdapi.LeaseTimeToLiveRequest;
import io.mandate.etcdapi.WatchCreateRequest;
import io.mandate.verify.differential.step.Requests;
import io.mandate.verify.differential.step.Step;
import io.mandate.verify.differential.step.UnaryCall;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;

/** Random lease requests and watchers. */
final class RandomLeasesAndWatches {
    /** With more leases than this, the steps revoke instead of granting. */
    private static final int LEASES_MAX = 25;

    /** Each write is an event for all of them. */
    private static final int WATCHERS_PER_STREAM_MAX = 10;

    /** Far longer than any run, so that no lease expires by chance. */
    private static final long LONG_TTL_SECONDS = 100_000;

    private static final long TTL_SECONDS_MAX = 9_000_000_000L;
    private static final int WRONG_ENUM = 9;

    private final SeededRandom random;
    private final Model model;
    private final RandomKeyValues keyValues;

    RandomLeasesAndWatches(SeededRandom random, Model model, RandomKeyValues keyValues) {
        this.random = random;
        this.model = model;
        this.keyValues = keyValues;
    }

    /** A grant, followed by a revocation if the lease would expire during the run. */
    List<Step> grant() {
        if (model.leases().size() >= LEASES_MAX) {
            return revoke();
        }
        long id = random.pick(
                0L, 0L, 1L, -5L, Long.MAX_VALUE, Long.MIN_VALUE, random.between(2, 200), random.between(2, 200));
        if (random.chance(10)) {
            long shortTtl = random.pick(1L, 0L, -5L, Long.MIN_VALUE, 2L, 3L);
            long chosen = random.between(1_000_000, 2_000_000);
            return List.of(
                    new Step.Call(UnaryCall.LEASE_GRANT, Requests.grant(chosen, shortTtl)),
                    new Step.Call(
                            UnaryCall.LEASE_REVOKE,
                            LeaseRevokeRequest.newBuilder().setID(chosen).build()));
        }
        long ttl = random.chance(10)
                ? random.pick(TTL_SECONDS_MAX, TTL_SECONDS_MAX + 1, Long.MAX_VALUE)
                : LONG_TTL_SECONDS + random.below(1000);
        LeaseGrantRequest request = Requests.grant(id, ttl);
        return List.of(new Step.Call(UnaryCall.LEASE_GRANT, request));
    }

    List<Step> revoke() {
        return List.of(new Step.Call(
                UnaryCall.LEASE_REVOKE,
                LeaseRevokeRequest.newBuilder().setID(keyValues.lease()).build()));
    }

    Step timeToLive() {
        return new Step.Call(
                UnaryCall.LEASE_TIME_TO_LIVE,
                LeaseTimeToLiveRequest.newBuilder()
                        .setID(keyValues.lease())
                        .setKeys(random.chance(70))
                        .build());
    }

    Step keepAlive() {
        return new Step.KeepAlive(keyValues.lease());
    }

    /** Creates a watcher, or cancels one if there are many. */
    List<Step> watch() {
        int stream = random.pick(new ArrayList<>(model.watchersByStream().keySet()));
        SortedSet<Long> watchers = model.watchersByStream().get(stream);
        if (watchers != null
                && (watchers.size() >= WATCHERS_PER_STREAM_MAX || (!watchers.isEmpty() && random.chance(25)))) {
            long watchId = random.pick(new ArrayList<>(watchers));
            return List.of(new Step.WatchSync(), new Step.WatchCancel(stream, watchId));
        }
        if (random.chance(4)) {
            return List.of(new Step.WatchCancel(stream, random.pick(-1L, 777_777L)));
        }
        return List.of(new Step.WatchCreate(stream, watchCreation(stream)));
    }

    private WatchCreateRequest watchCreation(int stream) {
        ByteString key = random.chance(10) ? ByteString.EMPTY : keyValues.key();
        WatchCreateRequest.Builder request = WatchCreateRequest.newBuilder()
                .setKey(key)
                .setRangeEnd(keyValues.rangeEnd(key))
                .setStartRevision(startRevision(stream))
                .setPrevKv(random.chance(40))
                .setProgressNotify(random.chance(10))
                .setFragment(random.chance(20));
        if (random.chance(15)) {
            request.setWatchId(random.between(0, 30));
        }
        if (random.chance(20)) {
            request.addFiltersValue(random.below(2));
            if (random.chance(15)) {
                request.addFiltersValue(random.pick(0, 1, WRONG_ENUM));
            }
        }
        return request.build();
    }

    /**
     * Watchers of the future and of the past use different streams: while one waits for a future revision, its stream
     * answers no progress request, so nothing would show when the others have caught up.
     */
    private long startRevision(int stream) {
        int choice = random.below(100);
        if (choice < 45) {
            return 0;
        } else if (choice < 50) {
            return random.pick(-1L, Long.MIN_VALUE);
        }
        if (stream == RequestSource.FUTURE_STREAM) {
            return model.revision() + random.between(1, 30);
        }
        if (choice < 58) {
            // Not before the compaction: a watcher that is ended by it silences etcd's stream for good. Scenarios have
            // such
            // watchers, on streams of their own.
            return Math.max(1, model.compactedRevision());
        }
        return choice < 65
                ? model.revision()
                : random.between(Math.max(model.compactedRevision(), 1), model.revision());
    }
}
