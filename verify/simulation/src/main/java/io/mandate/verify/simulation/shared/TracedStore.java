package io.mandate.verify.simulation.shared;

import io.mandate.election.store.CasResult;
import io.mandate.election.store.ConditionalDelete;
import io.mandate.election.store.ConditionalPut;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseGrant;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.internal.tools.ForwardingStore;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Traces the requests of a process when they are answered or fail, except those about histories, which decide nothing.
 */
final class TracedStore extends ForwardingStore {
    private static final String HISTORIES = "mandate/history/";

    /** Plans can be longer, and would hide the rest. */
    private static final int ANSWER_CHARACTERS_MAX = 160;

    private static final Pattern ENTRY =
            Pattern.compile("Entry\\[key=([^,]*), value=(.*?), version=(\\d+), creation=(\\d+), leaseId=(\\d+)]");

    private final Trace trace;
    private final Object process;

    TracedStore(LeaseStore inner, Trace trace, Object process) {
        super(inner);
        this.trace = trace;
        this.process = process;
    }

    private <A> CompletionStage<A> traced(String request, CompletionStage<A> answer) {
        if (request.contains(HISTORIES)) {
            return answer;
        }
        long sentNanos = trace.nanos();
        return answer.whenComplete((value, failure) -> trace.event(
                process,
                "%s -> %s (sent %.1f ms ago)",
                request,
                failure == null ? printable(value) : "FAILED: " + failure.getMessage(),
                (trace.nanos() - sentNanos) / 1e6));
    }

    private static String printable(@Nullable Object answer) {
        String text = ENTRY.matcher(String.valueOf(answer).replaceAll("\\s+", " "))
                .replaceAll("$1=$2 (version $3, creation $4, lease $5)");
        return text.length() <= ANSWER_CHARACTERS_MAX ? text : text.substring(0, ANSWER_CHARACTERS_MAX) + "...";
    }

    @Override
    public CompletionStage<Optional<Entry>> read(String key) {
        return traced("read " + key, inner.read(key));
    }

    @Override
    public CompletionStage<List<Entry>> list(String prefix, int limit) {
        return traced("list " + prefix, inner.list(prefix, limit));
    }

    @Override
    public CompletionStage<CasResult> compareAndSet(String key, long expectedVersion, String value, long leaseId) {
        return traced(
                "put " + key + " if version=" + expectedVersion + " lease=" + leaseId,
                inner.compareAndSet(key, expectedVersion, value, leaseId));
    }

    @Override
    public CompletionStage<Boolean> delete(String key, long creation) {
        return traced("delete " + key + " if creation=" + creation, inner.delete(key, creation));
    }

    @Override
    public CompletionStage<List<Optional<Entry>>> readAll(List<String> keys) {
        return traced("read " + keys, inner.readAll(keys));
    }

    @Override
    public CompletionStage<List<List<Entry>>> listAll(List<String> prefixes, int limit) {
        return traced("list " + prefixes, inner.listAll(prefixes, limit));
    }

    @Override
    public CompletionStage<List<CasResult>> compareAndSetAll(List<ConditionalPut> changes, long leaseId) {
        return traced("put " + changes + " lease=" + leaseId, inner.compareAndSetAll(changes, leaseId));
    }

    @Override
    public CompletionStage<List<Boolean>> deleteAll(List<ConditionalDelete> removals) {
        return traced("delete " + removals, inner.deleteAll(removals));
    }

    @Override
    public CompletionStage<LeaseGrant> grant(long ttlMillis) {
        return traced("grant " + ttlMillis + " ms", inner.grant(ttlMillis));
    }

    @Override
    public CompletionStage<Optional<Long>> renew(long leaseId) {
        return traced("renew lease=" + leaseId, inner.renew(leaseId));
    }

    @Override
    public CompletionStage<Optional<Long>> renewStandby(long leaseId) {
        return traced("renew waiting lease=" + leaseId, inner.renewStandby(leaseId));
    }

    @Override
    public CompletionStage<Void> revoke(long leaseId) {
        return traced("revoke lease=" + leaseId, inner.revoke(leaseId));
    }
}
