package io.mandate.bench.page;

import com.google.gson.Gson;
import io.mandate.verify.report.Series;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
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

    /** The file is whole or absent, so an interrupted part is measured again. */
    public synchronized void write(Path file) throws IOException {
        Path unfinished = Files.writeString(Path.of(file + ".unfinished"), new Gson().toJson(this) + "\n");
        Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
    }

    public synchronized void add(String subject, String quantity, double value) {
        samples.computeIfAbsent(subject + ": " + quantity, first -> new ArrayList<>())
                .add(value);
    }

    /** Adds to a series of one sample. */
    public synchronized void count(String subject, String quantity, int more) {
        samples.merge(subject + ": " + quantity, List.of((double) more), (old, _) -> List.of(old.get(0) + more));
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

    /** Adds the result of a finished part. Its facts and series replace those of the same name. */
    synchronized void addAll(Findings other) {
        facts.putAll(other.facts);
        samples.putAll(other.samples);
        notes.addAll(other.notes);
    }

    synchronized boolean isEmpty() {
        return samples.isEmpty();
    }

    synchronized List<String> notes() {
        return List.copyOf(notes);
    }

    public synchronized Series series(String subject, String quantity) {
        return new Series(inOrder(subject, quantity));
    }

    /** The samples in the order in which they were measured. */
    synchronized List<Double> inOrder(String subject, String quantity) {
        return List.copyOf(samples.getOrDefault(subject + ": " + quantity, List.of()));
    }
}
