package io.mandate.bench.page;

import com.google.gson.Gson;
import io.mandate.verify.report.Series;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The result of one part of the page: series of samples, facts of the run, and notes for the reader. Thread-safe. */
public final class Findings {
    private final Map<String, String> facts = new LinkedHashMap<>();
    private final Map<String, List<Double>> samples = new LinkedHashMap<>();
    private final List<String> notes = new ArrayList<>();

    /** Empty if there is no such file. */
    static Findings read(Path file) throws IOException {
        return Files.exists(file) ? new Gson().fromJson(Files.readString(file), Findings.class) : new Findings();
    }

    public synchronized void write(Path file) throws IOException {
        Files.writeString(file, new Gson().toJson(this) + "\n");
    }

    public synchronized void add(String subject, String quantity, double value) {
        samples.computeIfAbsent(subject + ": " + quantity, first -> new ArrayList<>())
                .add(value);
    }

    /** Adds to a series of one sample. */
    public synchronized void count(String subject, String quantity, int more) {
        samples.merge(subject + ": " + quantity, List.of((double) more), (old, unused) -> List.of(old.get(0) + more));
    }

    public synchronized void fact(String name, String value) {
        facts.put(name, value);
    }

    public synchronized Optional<String> fact(String name) {
        return Optional.ofNullable(facts.get(name));
    }

    public synchronized void note(String sentence) {
        System.out.println(Instant.now() + " " + sentence);
        notes.add(sentence);
    }

    synchronized boolean isEmpty() {
        return samples.isEmpty();
    }

    synchronized List<String> notes() {
        return List.copyOf(notes);
    }

    public synchronized Series series(String subject, String quantity) {
        return new Series(samples.getOrDefault(subject + ": " + quantity, List.of()));
    }
}
