package io.mandate.bench;

import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The pauses in a log of {@code -Xlog:gc,gc+cpu}.
 *
 * @param full the collections of the whole heap in one pause
 * @param mostCpuMillis the most CPU time of the process during one pause: what it would last on one idle core
 */
record CollectorLog(int pauses, int full, double longestMillis, double mostCpuMillis) {

    private static final Pattern PAUSE = Pattern.compile("Pause .* (\\d+)[.,](\\d+)ms$");
    private static final Pattern CPU = Pattern.compile("User=(\\d+)[.,](\\d+)s Sys=(\\d+)[.,](\\d+)s");

    static CollectorLog of(List<String> lines) {
        int pauses = 0;
        int full = 0;
        double longestMillis = 0;
        double mostCpuMillis = 0;
        for (String line : lines) {
            Matcher pause = PAUSE.matcher(line);
            Matcher cpu = CPU.matcher(line);
            if (pause.find()) {
                pauses++;
                full += line.contains("Pause Full") ? 1 : 0;
                longestMillis = Math.max(longestMillis, decimal(pause, 1));
            } else if (cpu.find()) {
                mostCpuMillis = Math.max(mostCpuMillis, 1_000 * (decimal(cpu, 1) + decimal(cpu, 3)));
            }
        }
        return new CollectorLog(pauses, full, longestMillis, mostCpuMillis);
    }

    /** The JVM writes a point or a comma, by its locale. */
    private static double decimal(Matcher found, int group) {
        return Double.parseDouble(found.group(group) + "." + found.group(group + 1));
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%d pauses, %d of them full; the longest %.0f ms; the most CPU time in one %.0f ms",
                pauses,
                full,
                longestMillis,
                mostCpuMillis);
    }
}
