package io.mandate.console.store;

import io.mandate.console.view.ElectionIndex;
import io.mandate.election.spi.KeyLayout;
import io.mandate.election.store.Entry;
import io.mandate.election.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the keys of the elections and partitioned workloads with given names into a {@link Snapshot}. It lists only
 * their prefixes and the records of moves, so it also works where the store cannot list all keys or the user may not
 * read them all. An instance serves one poll.
 */
final class NamedKeys {
    /** Lists, in one request, the keys that have any of the given prefixes. */
    interface Lists {
        List<Entry> of(List<String> prefixes);
    }

    /** Matches the fencing token at the start of each line of an election's history. */
    private static final Pattern TOKEN = Pattern.compile("^(\\d{1,18})\t", Pattern.MULTILINE);

    private static final int CAUSES_MAX = 16;

    private final Lists lists;
    private final int batchMax;
    private final Snapshot into;

    /** The prefixes that the user may not read. */
    private final List<String> refused = new ArrayList<>();

    private NamedKeys(Lists lists, int batchMax, Snapshot into) {
        this.lists = lists;
        this.batchMax = batchMax;
        this.into = into;
    }

    static void read(List<String> names, Lists lists, int batchMax, Snapshot into) {
        new NamedKeys(lists, batchMax, into).read(names);
    }

    private void read(List<String> names) {
        List<Entry> first = readFirst(names);
        for (String name : names) {
            if (KeyLayout.prefixesOf(name).stream()
                    .allMatch(prefix ->
                            isReadable(prefix) && into.withPrefix(prefix, 1).isEmpty())) {
                into.addAbsent(name);
            }
        }
        list(first.stream().flatMap(entry -> KeyLayout.prefixesBehind(entry.key(), entry.value()).stream()));
        readMoves();
    }

    /**
     * Reads the keys under each name's own prefixes. A store denies a request as a whole, so after a denial this checks
     * the permissions name by name, and reads what is allowed.
     */
    private List<Entry> readFirst(List<String> names) {
        try {
            return list(names.stream().flatMap(name -> KeyLayout.prefixesOf(name).stream()));
        } catch (StoreException failure) {
            requireDenied(failure);
        }
        names.forEach(this::examineRights);
        return list(names.stream().flatMap(name -> KeyLayout.prefixesOf(name).stream()));
    }

    /**
     * Notes the prefixes of an election that the user may not read. If those include its candidates, its history and
     * jobs are hidden too, because the election would appear to have no leader.
     */
    private void examineRights(String name) {
        String candidates = name + "/";
        String history = KeyLayout.historyPrefix() + candidates;
        if (isDenied(List.of(candidates))) {
            refused.addAll(List.of(candidates, history));
            into.notice("The user may not read '" + name + "': grant it read for the prefixes " + candidates + " and "
                    + history + ".");
        } else if (isDenied(KeyLayout.prefixesOf(name))) {
            refused.add(history);
            into.notice("The user may not read the history and the jobs of '" + name
                    + "': grant it read for the prefix " + history + ".");
        }
    }

    private boolean isDenied(List<String> prefixes) {
        try {
            lists.of(prefixes);
            return false;
        } catch (StoreException failure) {
            requireDenied(failure);
            return true;
        }
    }

    /**
     * Returns whether the store denied permission. It looks for the gRPC status in the causes' messages, because this
     * module does not depend on gRPC.
     */
    private static boolean isDenial(StoreException failure) {
        return Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .anyMatch(cause -> String.valueOf(cause.getMessage()).startsWith("PERMISSION_DENIED"));
    }

    private static void requireDenied(StoreException failure) {
        if (!isDenial(failure)) {
            throw failure;
        }
    }

    private boolean isReadable(String prefix) {
        return refused.stream().noneMatch(prefix::startsWith);
    }

    /**
     * Reads the records of moves. Elections work without permission to read them, so a denial is reported only if an
     * election was moved.
     */
    private void readMoves() {
        try {
            lists.of(List.of(KeyLayout.movePrefix())).forEach(into::add);
        } catch (StoreException unreadable) {
            String warning = "The tokens of elections that were moved here may be too small: ";
            if (!isDenial(unreadable)) {
                into.notice(warning + unreadable.getMessage());
            } else if (hasMovedElection()) {
                into.notice(warning + "grant the user read for the prefix " + KeyLayout.movePrefix() + ".");
            }
        }
    }

    /** Whether a history has a token above the history's own revision, which only a move can cause. */
    private boolean hasMovedElection() {
        return into.entries(KeyLayout.historyPrefix()).anyMatch(history -> {
            Matcher token = TOKEN.matcher(history.value());
            return token.results().anyMatch(found -> Long.parseLong(found.group(1)) > history.version());
        });
    }

    /** Adds the keys, and returns those for which the snapshot had room. */
    private List<Entry> list(Stream<String> prefixes) {
        List<Entry> added = new ArrayList<>();
        List<String> wanted = prefixes.filter(this::isReadable)
                .distinct()
                .limit(ElectionIndex.KEYS_MAX)
                .toList();
        for (List<String> batch : Survey.batches(wanted, batchMax)) {
            if (into.isIncomplete()) {
                break;
            }
            for (Entry entry : lists.of(batch)) {
                into.add(entry);
                if (!into.isIncomplete()) {
                    added.add(entry);
                }
            }
        }
        return added;
    }
}
