package io.mandate.election.guard.http;

import io.mandate.election.guard.Fence;
import io.mandate.election.guard.GuardException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Tests whether a server really enforces {@code If-Match} and {@code If-None-Match}, by conditional writes to a probe
 * object. The server is unsafe if it accepts a write that it must reject. Several processes may use the same probe at
 * once, so a write that is unexpectedly rejected only restarts the test.
 */
final class PreconditionProof {
    /** How often the test starts at most. This suffices for about 20 processes that use the same probe at once. */
    static final int ROUNDS_MAX = 20;

    /**
     * The number of concurrent writes in a race. With this many, a server that does not compare and write atomically
     * usually accepts two of them.
     */
    private static final int RACERS = 8;

    /**
     * How often the race to create an object is run. A server that does not create objects atomically passes about
     * every second race by luck.
     */
    private static final int CREATIONS = 3;

    /**
     * How often a request is retried after a lost response. MinIO closes a connection after a 412 without announcing
     * it, so the next request may get no response.
     */
    private static final int LOSSES_MAX = 2;

    private static final String MARK = "mandate probe";
    private static final Content CONTENT =
            Content.utf8(MARK + ": made to find out whether this server honours conditions of writes\n");

    private static final Fence FENCE = new Fence("mandate-probe", 1);

    private final ObjectWire wire;
    private final URI probe;
    private final RandomGenerator random;

    PreconditionProof(ObjectWire wire, URI probe, RandomGenerator random) {
        this.wire = wire;
        this.probe = probe;
        this.random = random;
    }

    /** What was found out about a server that has passed. */
    enum Verdict {
        SOUND,
        /**
         * The server accepts a PUT with {@code If-Match} for a missing object. That matters only if objects are
         * deleted.
         */
        REPLACES_MISSING_OBJECTS,
        /** Conditions on missing objects were not tested, because temporary objects could not be written or deleted. */
        MISSING_OBJECTS_NOT_TESTED
    }

    Verdict run() throws InterruptedException {
        for (int round = 1; round <= ROUNDS_MAX; round++) {
            long startNanos = System.nanoTime();
            if (prove()) {
                return proveOnMissingObjects();
            }
            TimeUnit.NANOSECONDS.sleep(Pauses.afterSpoiledRound(round, System.nanoTime() - startNanos, random));
        }
        throw new GuardException(
                "the probe " + name() + " was written by others in each of " + ROUNDS_MAX
                        + " rounds: give this process a probe of its own",
                null);
    }

    /** Runs one round of the test. Returns false if another process wrote to the probe meanwhile. */
    private boolean prove() throws InterruptedException {
        Reply before = ask(ObjectRequest.read(probe));
        if (before instanceof Reply.Missing && race(probe, null)) {
            before = new Reply.Found(readWritten());
        }
        String etag = before instanceof Reply.Found found ? requireProbe(found.version()) : null;
        ObjectRequest.Upload first = upload(etag);
        if (!isStored(first)) {
            return false;
        }
        Version one = readBack(first);
        if (one == null) {
            return false;
        }
        mustFail(upload(null), "If-None-Match: *", "although the object exists");
        mustFail(upload(inventedETag()), "If-Match", "with an ETag that it never gave");
        ObjectRequest.Upload second = upload(one.object().etag());
        if (!isStored(second)) {
            return false;
        }
        Version two = readBack(second);
        if (two == null) {
            return false;
        }
        if (two.object().etag().equals(one.object().etag())) {
            throw new UnsafeServerException(
                    name() + " has the same ETag after two writes of the same content, so that they"
                            + " cannot be told apart: use ETags.OF_CONTENT");
        }
        mustFail(upload(one.object().etag()), "If-Match", "with the ETag of a version that was replaced");
        return race(probe, two.object().etag());
    }

    /** Tests conditions on missing objects. Others may be using the probe, so this uses temporary objects. */
    private Verdict proveOnMissingObjects() throws InterruptedException {
        URI missing = besideProbe();
        if (!delete(missing)) {
            return Verdict.MISSING_OBJECTS_NOT_TESTED;
        }
        Reply replaced = send(new ObjectRequest(missing, upload(inventedETag())));
        boolean tested = replaced instanceof Reply.Stored || replaced instanceof Reply.ConditionFailed;
        boolean deleted = delete(missing);
        for (int i = 0; i < CREATIONS && deleted; i++) {
            URI created = besideProbe();
            try {
                tested &= race(created, null);
            } finally {
                deleted = delete(created);
            }
        }
        if (replaced instanceof Reply.Stored) {
            return Verdict.REPLACES_MISSING_OBJECTS;
        }
        return tested && deleted ? Verdict.SOUND : Verdict.MISSING_OBJECTS_NOT_TESTED;
    }

    private URI besideProbe() {
        String query = probe.getRawQuery();
        String path = probe.getRawPath().isEmpty() ? "/" : "";
        return URI.create(name() + path + "-" + randomId() + (query == null ? "" : "?" + query));
    }

    /**
     * Deletes an object, and returns whether it is gone. Tries twice, because the first attempt may use a connection
     * that the server has closed.
     */
    private boolean delete(URI uri) throws InterruptedException {
        for (int attempt = 0; attempt < 2; attempt++) {
            if (wire.delete(uri)) {
                return true;
            }
        }
        return false;
    }

    private String inventedETag() {
        return "\"" + randomId() + "\"";
    }

    private String randomId() {
        return Lineage.id(Lineage.randomBytes(random));
    }

    private String requireProbe(Version version) {
        if (!new String(version.object().content().sharedBytes(), StandardCharsets.UTF_8).startsWith(MARK)) {
            throw new IllegalArgumentException(name()
                    + " exists and is not a probe: it would be overwritten; name an object that serves "
                    + "no other purpose");
        }
        return version.object().etag();
    }

    /** Reads the probe after a write, and returns that write's version, or null if others have written since. */
    private @Nullable Version readBack(ObjectRequest.Upload upload) throws InterruptedException {
        Version version = readWritten();
        return version.lineage().equals(upload.lineage()) ? version : null;
    }

    private Version readWritten() throws InterruptedException {
        Reply reply = ask(ObjectRequest.read(probe));
        if (!(reply instanceof Reply.Found found)) {
            throw new UnsafeServerException(
                    name() + " is not there right after it was written: use a server whose reads see every write");
        }
        Version version = found.version();
        if (version.object().token() == 0) {
            throw new UnsafeServerException(
                    name() + " was given back without the metadata it was written with: give a metadata"
                            + " prefix whose headers the server keeps");
        }
        return version;
    }

    private void mustFail(ObjectRequest.Upload upload, String condition, String why) throws InterruptedException {
        if (isStored(upload)) {
            throw new UnsafeServerException(name() + " was overwritten by a PUT with " + condition + " " + why
                    + ": the server ignores this condition, so that a stale leader would overwrite newer data; "
                    + "use one that"
                    + " answers 412");
        }
    }

    /**
     * Sends concurrent writes with the same condition, and returns whether one succeeded. Throws if several did.
     *
     * @param etag null for a race to create the object
     */
    private boolean race(URI uri, @Nullable String etag) throws InterruptedException {
        List<CompletableFuture<Reply>> racers = new ArrayList<>();
        for (int i = 0; i < RACERS; i++) {
            racers.add(wire.send(new ObjectRequest(uri, upload(etag))));
        }
        int winners = 0;
        for (CompletableFuture<Reply> racer : racers) {
            winners += ObjectExchange.await(racer) instanceof Reply.Stored ? 1 : 0;
        }
        if (winners > 1) {
            throw new UnsafeServerException(winners + " of " + RACERS + " writes at once to " + ObjectRequest.name(uri)
                    + ", all conditional on "
                    + (etag == null ? "If-None-Match: *" : "the same ETag")
                    + ", took effect: the server compares and writes in two steps; use "
                    + "a server that does both in one atomic step");
        }
        return winners == 1;
    }

    private boolean isStored(ObjectRequest.Upload upload) throws InterruptedException {
        return ask(new ObjectRequest(probe, upload)) instanceof Reply.Stored;
    }

    private ObjectRequest.Upload upload(@Nullable String etag) {
        Lineage lineage = Lineage.ABSENT.then(randomId());
        return new ObjectRequest.Upload(CONTENT, DoneOperations.NONE, FENCE, lineage, etag);
    }

    /**
     * Sends a request, and retries it after a lost response. If the first attempt of a write took effect, the retry
     * fails its precondition and the round restarts.
     */
    private Reply send(ObjectRequest request) throws InterruptedException {
        Reply reply = ObjectExchange.await(wire.send(request));
        for (int losses = 1; reply instanceof Reply.Lost && losses <= LOSSES_MAX; losses++) {
            TimeUnit.NANOSECONDS.sleep(Pauses.afterLoss(losses, random));
            reply = ObjectExchange.await(wire.send(request));
        }
        return reply;
    }

    private Reply ask(ObjectRequest request) throws InterruptedException {
        Reply reply = send(request);
        if (reply instanceof Reply.Refused refused) {
            throw refused.problem();
        }
        if (reply instanceof Reply.Lost lost) {
            throw new GuardException(
                    lost.why() + ": the guard could not verify that this server is safe; check that it can be reached",
                    lost.cause());
        }
        return reply;
    }

    private String name() {
        return ObjectRequest.name(probe);
    }
}
