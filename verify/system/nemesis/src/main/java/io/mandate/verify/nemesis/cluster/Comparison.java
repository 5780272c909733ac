package io.mandate.verify.nemesis.cluster;

import io.mandate.verify.report.Table;
import io.mandate.verify.result.Result;
import io.mandate.verify.result.Result.Verdict;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** The results of the same plans on Mandate and on etcd, side by side. */
public final class Comparison {
    /** What one plan says about the two servers. */
    enum Outcome {
        BOTH_RECOVER("both recover"),
        NAMED_WAIT("only Mandate waits, as its fault model says"),
        ONLY_MANDATE("only Mandate recovers"),
        ONLY_ETCD("FINDING: only etcd recovers"),
        NEITHER("neither recovers"),
        VOID("void");

        private final String text;

        Outcome(String text) {
            this.text = text;
        }

        static Outcome of(Result mandate, Result etcd) {
            // A lease that etcd ends early does not excuse Mandate.
            boolean etcdRecovers = etcd.findings().stream().allMatch(finding -> finding.startsWith("LEASE_"));
            if (mandate.verdict() == Verdict.FAILED) {
                return etcdRecovers ? ONLY_ETCD : NEITHER;
            }
            if (mandate.verdict() == Verdict.VOID || etcd.verdict() == Verdict.VOID) {
                return VOID;
            }
            if (!etcdRecovers) {
                return ONLY_MANDATE;
            }
            return mandate.all("waited").size() > etcd.all("waited").size() ? NAMED_WAIT : BOTH_RECOVER;
        }
    }

    private record Pair(Result mandate, Result etcd) {
        Outcome outcome() {
            return Outcome.of(mandate, etcd);
        }
    }

    private final List<Pair> pairs;

    /** A seed that only one of the servers has run is left out. */
    public Comparison(List<Result> mandate, List<Result> etcd) {
        Map<Long, Result> etcdBySeed = etcd.stream().collect(Collectors.toMap(Comparison::seed, result -> result));
        this.pairs = mandate.stream()
                .filter(result -> etcdBySeed.containsKey(seed(result)))
                .sorted(Comparator.comparingLong(Comparison::seed))
                .map(result -> new Pair(result, etcdBySeed.getOrDefault(seed(result), result)))
                .toList();
    }

    private static long seed(Result result) {
        return result.sum("seed");
    }

    /** Returns a row for each plan. */
    public Table plans() {
        Table table = new Table("seed", "faults", "Mandate", "etcd", "outcome");
        for (Pair pair : pairs) {
            table.row(
                    pair.mandate.text("seed"),
                    pair.mandate.text("faults"),
                    summary(pair.mandate),
                    summary(pair.etcd),
                    pair.outcome().text);
        }
        return table;
    }

    /** Returns how many plans have each outcome. */
    public Table totals() {
        Table table = new Table("outcome", "plans");
        Arrays.stream(Outcome.values())
                .forEach(outcome -> table.row(
                        outcome.text,
                        pairs.stream().filter(pair -> pair.outcome() == outcome).count()));
        return table;
    }

    private static String summary(Result result) {
        String verdict = result.findings().isEmpty()
                ? result.verdict().name().toLowerCase(Locale.ROOT)
                : result.findings().stream()
                        .map(finding -> finding.replaceFirst("\\W.*", ""))
                        .distinct()
                        .collect(Collectors.joining(" "));
        return verdict + ", " + result.sum("bytes") / 1_000_000 + " MB"
                + (result.all("waited").isEmpty() ? "" : ", waited");
    }
}
