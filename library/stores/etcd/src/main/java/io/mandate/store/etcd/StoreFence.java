package io.mandate.store.etcd;

import com.google.protobuf.ByteString;
import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.etcdapi.KeyValue;
import io.mandate.etcdapi.TxnRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads and writes the fence of a {@link StoreGuard}: the etcd keys that name the term which may write to a resource.
 * Each term updates them before its first write. Checking the leader's election key alone is not enough, because
 * another store, or this store before a restore, may have given a different term the same create revision. Thread-safe.
 *
 * <p>Release 0.0.3 and earlier wrote only the key that holds the election's name. The fencing token and
 * {@link Fence#writer} are in a second key, which is valid only if both keys were written at the same revision.
 */
final class StoreFence {
    private static final Pattern TERM = Pattern.compile("(\\d{1,19}) (\\d{1,18})");

    private final EtcdStore store;
    private final String resource;
    private final ByteString electionKey;
    private final ByteString termKey;

    StoreFence(EtcdStore store, String resource) {
        this.store = store;
        this.resource = resource;
        this.electionKey = ByteString.copyFromUtf8(resource + "/mandate/election");
        this.termKey = ByteString.copyFromUtf8(resource + "/mandate/term");
    }

    /** Returns the key whose version serves as the fence's version, because every write of the fence changes it. */
    ByteString key() {
        return electionKey;
    }

    /** Writes the term into the fence, and returns the fence's version. Fails as {@link Fence#admit} does. */
    CompletableFuture<Long> take(Term term) {
        return take(term, 0);
    }

    /**
     * Writes the fence if it has this version, and otherwise reads it and tries again if needed. A retry happens only
     * after a write by another term, or after a write by this term whose response was lost.
     */
    private CompletableFuture<Long> take(Term term, long version) {
        Fence own = Fence.of(term);
        TxnRequest txn = TxnRequest.newBuilder()
                .addCompare(Transactions.isAt(electionKey, version))
                .addSuccess(Transactions.put(electionKey, ByteString.copyFromUtf8(own.election()), 0))
                .addSuccess(Transactions.put(termKey, ByteString.copyFromUtf8(own.token() + " " + own.writer()), 0))
                .addFailure(Transactions.get(electionKey))
                .addFailure(Transactions.get(termKey))
                .build();
        return store.writes().transact(txn, 0, attempt -> {}).thenCompose(answer -> {
            if (answer.getSucceeded()) {
                own.admit(resource, term);
                return CompletableFuture.completedFuture(answer.getHeader().getRevision());
            }
            List<KeyValue> election = answer.getResponses(0).getResponseRange().getKvsList();
            if (election.isEmpty()) {
                return take(term, 0);
            }
            long seen = election.getFirst().getModRevision();
            Fence present = parse(
                    election.getFirst(),
                    answer.getResponses(1).getResponseRange().getKvsList());
            return present.admit(resource, term).equals(present)
                    ? CompletableFuture.completedFuture(seen)
                    : take(term, seen);
        });
    }

    private static Fence parse(KeyValue election, List<KeyValue> terms) {
        String name = election.getValue().toStringUtf8();
        for (KeyValue term : terms) {
            Matcher fields = TERM.matcher(term.getValue().toStringUtf8());
            if (term.getModRevision() == election.getModRevision() && fields.matches()) {
                return new Fence(name, Long.parseLong(fields.group(1)), Long.parseLong(fields.group(2)));
            }
        }
        // Release 0.0.3 or earlier has written this fence, which therefore has no token. Assume token 1, because any
        // token above 0 is enough to bind the resource to the election.
        return new Fence(name, 1);
    }
}
