package io.mandate.verify.nemesis;

import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/** What was done in a scenario, and what was found. Thread-safe. */
final class Journal {
    private final List<String> lines = new ArrayList<>();
    private final List<String> findings = new ArrayList<>();

    /** With the time of day, as in the logs of the nodes. */
    synchronized void note(String text) {
        lines.add(LocalTime.now(ZoneOffset.UTC).truncatedTo(ChronoUnit.MILLIS) + " " + text);
    }

    /** A broken promise, which begins with its kind in capitals. */
    synchronized void found(String finding) {
        note(finding);
        findings.add(finding.lines().findFirst().orElse(""));
    }

    synchronized List<String> lines() {
        return List.copyOf(lines);
    }

    synchronized List<String> findings() {
        return List.copyOf(findings);
    }
}
