package io.mandate.console.view;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongFunction;

/**
 * Builds the console's view of elections and locks: a table of them, and the candidates and history of the selected
 * one.
 *
 * @apiNote For integrations.
 */
public final class ElectionView {
    /** The longest history that is shown. The library writes none longer, but other programs may write to its key. */
    private static final int HISTORY_BYTES_MAX = 65_536;

    private ElectionView() {}

    /**
     * Makes the view.
     *
     * @param leases gives the {@code LeaseRow} of a leader's lease, which the index does not have
     */
    public static Fields of(ElectionIndex index, Query request, Viewer viewer, LongFunction<Optional<Fields>> leases) {
        List<String> names = ElectionIndex.among(index.elections(), request, viewer);
        Fields view = new Fields().with("total", names.size()).with("notice", index.notice());
        Set<String> shown = new TreeSet<>(names.subList(0, Math.min(Views.ROWS_MAX, names.size())));
        String chosen = request.name().isEmpty() ? names.stream().findFirst().orElse("") : request.name();
        if (index.has(chosen) && ElectionIndex.isVisible(chosen, viewer)) {
            shown.add(chosen);
            view.with("election", detail(index, chosen, viewer));
        }
        shown.forEach(name -> view.add(
                "elections",
                row(name, index.candidates(name))
                        .with("token", index.token(name))
                        .with("unconfirmed", index.isUnconfirmed(name))));
        shown.stream()
                .flatMap(name -> index.candidates(name).stream().limit(1))
                .map(StoredKey::leaseId)
                .distinct()
                .forEach(id -> leases.apply(id).ifPresent(lease -> view.add("leases", lease)));
        return view;
    }

    private static Fields row(String name, List<StoredKey> candidates) {
        Fields row = new Fields().with("name", name);
        candidates.stream()
                .findFirst()
                .ifPresent(leader ->
                        row.with("leader", Views.shortened(leader.value())).with("lease", leader.leaseId()));
        return row.with("candidates", candidates.size());
    }

    private static Fields detail(ElectionIndex index, String name, Viewer viewer) {
        Fields detail = new Fields()
                .with("name", name)
                .with("token", index.token(name))
                .with("unconfirmed", index.isUnconfirmed(name))
                .with("incomplete", index.isIncomplete());
        index.candidates(name).stream()
                .limit(Views.ROWS_MAX)
                .forEach(candidate -> detail.add("candidates", Views.shortened(candidate.value())));
        index.history(name)
                .filter(history -> history.valueBytes() <= HISTORY_BYTES_MAX && viewer.mayRead(history))
                .ifPresent(history -> detail.with("history", ElectionIndex.text(history.value())));
        return detail;
    }
}
