package io.mandate.conformance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What all test classes together have found on one store. Not thread-safe. */
final class TestedStore {
    private static final Pattern PRODUCT = Pattern.compile("(.+?) (?:\\((.+)\\)|([0-9]\\S*))");

    private final SortedSet<String> versions = new TreeSet<>();
    private final SortedSet<String> modules = new TreeSet<>();
    private final Map<Check, Result> results = new HashMap<>();

    /**
     * Reads what the tests of these modules have written.
     *
     * @param root the directory of the project
     * @param modules paths below it
     * @return the stores by name
     */
    static SortedMap<String, TestedStore> read(Path root, List<String> modules) throws IOException {
        SortedMap<String, TestedStore> stores = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (String module : modules) {
            Path directory = root.resolve(module).resolve("target").resolve("conformance");
            if (Files.isDirectory(directory)) {
                try (Stream<Path> files = Files.list(directory)) {
                    for (Path file : files.sorted().toList()) {
                        add(stores, module, Files.readAllLines(file));
                    }
                }
            }
        }
        return stores;
    }

    private static void add(Map<String, TestedStore> stores, String module, List<String> lines) {
        String product = lines.get(0);
        Matcher versioned = PRODUCT.matcher(product);
        boolean hasVersion = versioned.matches();
        TestedStore store =
                stores.computeIfAbsent(hasVersion ? versioned.group(1) : product, name -> new TestedStore());
        store.modules.add(module);
        if (hasVersion) {
            store.versions.add(versioned.group(2) == null ? versioned.group(3) : versioned.group(2));
        }
        for (String line : lines.subList(1, lines.size())) {
            String[] fields = line.split("\t", -1);
            store.results.merge(new Check(fields[0], fields[1]), Result.of(fields[2], fields[3]), Result::and);
        }
    }

    /** Empty if the server did not tell. */
    String version() {
        return String.join(", ", versions);
    }

    /** Whose tests have run. */
    SortedSet<String> modules() {
        return modules;
    }

    Result result(Check check) {
        return results.getOrDefault(check, Result.NOT_RUN);
    }
}
