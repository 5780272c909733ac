package io.mandate.election.internal.stores.requests;

import io.mandate.election.internal.time.Moment;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.RequestLimits;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Collects store requests of one {@link RequestKind}, up to limits of count and size, sends them as one bulk call, and
 * distributes the answers. Confined to the loop.
 *
 * @param <Q> a request
 * @param <A> its answer
 */
final class Batch<Q, A> {
    /** The limit of a batch's keys and values together. It is half of etcd's default limit for a request. */
    private static final int BYTES_MAX = 768 << 10;

    /**
     * A request and the future of its answer. Cancelling succeeds only until the request joins a batch, so a cancelled
     * request was never sent.
     */
    static final class Item<Q, A> extends CompletableFuture<A> {
        final RequestKind<Q, A> kind;
        final Moment asked;
        private final Q request;
        private boolean sent;

        Item(RequestKind<Q, A> kind, Q request, Moment asked) {
            this.kind = kind;
            this.request = request;
            this.asked = asked;
        }

        @Override
        public boolean cancel(boolean mayInterruptIfRunning) {
            return !sent && super.cancel(mayInterruptIfRunning);
        }
    }

    private final RequestKind<Q, A> kind;
    private final List<Item<Q, A>> items = new ArrayList<>();
    private final Set<String> directories = new HashSet<>();
    private int bytes;

    Batch(Item<Q, A> first) {
        this.kind = first.kind;
        add(first);
    }

    /** Adds a request if it is of this kind, and fits. */
    boolean add(Item<?, ?> offered) {
        if (!offered.kind.equals(kind) || items.size() == LeaseStore.BATCH_MAX) {
            return false;
        }
        @SuppressWarnings("unchecked") // Equal kinds have the same types.
        Item<Q, A> item = (Item<Q, A>) offered;
        int more = kind.bytes(item.request);
        if ((!items.isEmpty() && bytes + more > BYTES_MAX)
                || (kind.writes() && !directories.add(RequestLimits.directory(kind.key(item.request))))) {
            return false;
        }
        bytes += more;
        item.sent = true;
        items.add(item);
        return true;
    }

    int size() {
        return items.size();
    }

    CompletionStage<List<A>> ask(LeaseStore store) {
        return items.size() == 1
                ? kind.alone(store, items.get(0).request).thenApply(List::of)
                : kind.together(store, items.stream().map(item -> item.request).toList());
    }

    void answer(List<A> answers) {
        for (int i = 0; i < items.size(); i++) {
            items.get(i).complete(answers.get(i));
        }
    }

    void fail(Throwable failure) {
        items.forEach(item -> item.completeExceptionally(failure));
    }
}
