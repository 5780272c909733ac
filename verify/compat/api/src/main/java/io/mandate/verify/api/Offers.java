package io.mandate.verify.api;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What a build offers: subjects (a type, a command), their items (a method, a flag), and the traits of each item. A
 * later build may add to all three, but must keep each. For a demand, which is something that a program has to supply,
 * the rule is the reverse: a later build may drop one, but must not add one to a released subject.
 *
 * <p>As text, a subject has a line of its own. Its items follow, indented, each with its traits after bars.
 */
final class Offers {
    private static final String INDENT = "  ";
    private static final String BAR = " | ";
    private static final String DEMAND = "! ";

    private final SortedMap<String, SortedMap<String, Set<String>>> subjects = new TreeMap<>();

    void add(String subject, String item, String... traits) {
        add(subject, item, List.of(traits));
    }

    void add(String subject, String item, Collection<String> traits) {
        subjects.computeIfAbsent(subject, first -> new TreeMap<>())
                .computeIfAbsent(item, first -> new TreeSet<>())
                .addAll(traits);
    }

    void demand(String subject, String what) {
        add(subject, DEMAND + what);
    }

    /** One sentence for each difference that can break a program which was written for these offers. */
    List<String> brokenBy(Offers later) {
        List<String> breaks = new ArrayList<>();
        subjects.forEach((subject, items) -> {
            Map<String, Set<String>> laterItems = later.subjects.get(subject);
            if (laterItems == null) {
                breaks.add(subject + " is gone");
            } else {
                compare(items, laterItems).forEach(difference -> breaks.add(subject + ": " + difference));
            }
        });
        return breaks;
    }

    private static List<String> compare(Map<String, Set<String>> items, Map<String, Set<String>> laterItems) {
        List<String> differences = new ArrayList<>();
        items.forEach((item, traits) -> {
            Set<String> laterTraits = laterItems.get(item);
            if (laterTraits != null) {
                traits.stream()
                        .filter(trait -> !laterTraits.contains(trait))
                        .forEach(trait -> differences.add("'" + item + "' has lost '" + trait + "'"));
            } else if (!item.startsWith(DEMAND)) {
                differences.add("'" + item + "' is gone or changed");
            }
        });
        laterItems.keySet().stream()
                .filter(item -> item.startsWith(DEMAND) && !items.containsKey(item))
                .forEach(item -> differences.add("programs must now " + item.substring(DEMAND.length())));
        return differences;
    }

    String text() {
        StringBuilder text = new StringBuilder();
        subjects.forEach((subject, items) -> {
            text.append(subject).append('\n');
            items.forEach((item, traits) -> {
                text.append(INDENT).append(item);
                traits.forEach(trait -> text.append(BAR).append(trait));
                text.append('\n');
            });
        });
        return text.toString();
    }

    static Offers parse(String text) {
        Offers offers = new Offers();
        String subject = "";
        for (String line : text.lines().toList()) {
            if (line.startsWith(INDENT)) {
                List<String> parts = List.of(line.substring(INDENT.length()).split(" \\| ", -1));
                offers.add(subject, parts.get(0), parts.subList(1, parts.size()));
            } else {
                subject = line;
            }
        }
        return offers;
    }
}
