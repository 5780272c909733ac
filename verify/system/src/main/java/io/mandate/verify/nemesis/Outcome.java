package io.mandate.verify.nemesis;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of one scenario.
 *
 * @param findings the promises that were broken
 * @param gaps why the scenario proves less than it should
 */
record Outcome(
        List<Fault> fired,
        long operations,
        long acknowledged,
        long renewals,
        List<String> findings,
        List<String> gaps) {

    enum Verdict {
        PASSED,
        VOID,
        FAILED
    }

    Verdict verdict() {
        if (!findings.isEmpty()) {
            return Verdict.FAILED;
        }
        return gaps.isEmpty() ? Verdict.PASSED : Verdict.VOID;
    }

    /** The file is whole or absent, so a run that is interrupted can be resumed. */
    void write(Path file) throws IOException {
        List<String> lines = new ArrayList<>(
                List.of("operations " + operations, "acknowledged " + acknowledged, "renewals " + renewals));
        fired.forEach(fault -> lines.add("fired " + fault));
        findings.forEach(finding -> lines.add("finding " + finding));
        gaps.forEach(gap -> lines.add("gap " + gap));
        Path unfinished = Files.write(file.resolveSibling("unfinished"), lines);
        Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
    }

    static Outcome read(Path file) throws IOException {
        List<String> lines = Files.readAllLines(file);
        try {
            return new Outcome(
                    values(lines, "fired").stream().map(Fault::valueOf).toList(),
                    number(lines, "operations"),
                    number(lines, "acknowledged"),
                    number(lines, "renewals"),
                    values(lines, "finding"),
                    values(lines, "gap"));
        } catch (IllegalArgumentException changed) {
            throw new IOException(file + " is not as a run wrote it: delete it, and its seed runs again", changed);
        }
    }

    private static long number(List<String> lines, String name) {
        return Long.parseLong(String.join(" ", values(lines, name)));
    }

    private static List<String> values(List<String> lines, String name) {
        return lines.stream()
                .filter(line -> line.startsWith(name + " "))
                .map(line -> line.substring(name.length() + 1))
                .toList();
    }
}
