package io.mandate.verify.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * The specification of a guarded resource that Lincheck runs: a list, to which a write adds an entry unless one with a
 * larger token has done so.
 */
public final class FencedLedger {
    private static final long REFUSED = -1;

    /**
     * A write that has taken effect.
     *
     * @param position its answer: the length of the list after it
     */
    public record Append(long token, long position, long callNanos, long returnNanos) {
        /** The return of a write whose position was found in the list at the end. */
        public static final long UNANSWERED = Long.MAX_VALUE;
    }

    private long fence;
    private long length;

    public long begin(long initialFence, long initialLength) {
        fence = initialFence;
        length = initialLength;
        return length;
    }

    public long append(long token) {
        if (token < fence) {
            return REFUSED;
        }
        fence = token;
        return ++length;
    }

    public long length() {
        return length;
    }

    /** The final length is the one that was read after all writes. */
    public static LincheckJudge.Verdict judge(List<Append> appends, long finalLength) {
        List<Append> ordered = answered(appends);
        Lincheck lincheck = new Lincheck(FencedLedger.class);
        Append before = new Append(0, 0, 0, 0);
        List<Lincheck.Call> window = new ArrayList<>();
        long busyUntilNanos = Long.MIN_VALUE;
        for (int i = 0; i < ordered.size(); i++) {
            Append append = ordered.get(i);
            window.add(new Lincheck.Call(
                    "append", List.of(append.token), append.position, append.callNanos, append.returnNanos));
            if (busyUntilNanos < append.callNanos
                    && i + 1 < ordered.size()
                    && append.returnNanos < ordered.get(i + 1).callNanos) {
                judge(lincheck, before, window);
                before = append;
                window = new ArrayList<>();
            }
            busyUntilNanos = Math.max(busyUntilNanos, append.returnNanos);
        }
        window.add(new Lincheck.Call("length", List.of(), finalLength, Append.UNANSWERED, Append.UNANSWERED));
        judge(lincheck, before, window);
        return lincheck.verdict();
    }

    private static void judge(Lincheck lincheck, Append before, List<Lincheck.Call> window) {
        lincheck.judge(
                new Lincheck.Call("begin", List.of(before.token, before.position), before.position, 0, 0),
                window,
                "the ledger has " + before.position + " entries and the token " + before.token);
    }

    /** In the order of their calls. A write without an answer had taken effect when a later position was answered. */
    private static List<Append> answered(List<Append> appends) {
        List<Append> answered = new ArrayList<>();
        long earliestNanos = Append.UNANSWERED - 1;
        for (Append append : appends.stream()
                .sorted(Comparator.comparingLong(Append::position).reversed())
                .toList()) {
            earliestNanos = Math.min(earliestNanos, append.returnNanos);
            answered.add(
                    append.returnNanos == Append.UNANSWERED
                            ? new Append(
                                    append.token,
                                    append.position,
                                    append.callNanos,
                                    Math.max(append.callNanos, earliestNanos))
                            : append);
        }
        answered.sort(Comparator.comparingLong(Append::callNanos));
        return answered;
    }

    /** Lincheck merges states that are equal. */
    @Override
    public boolean equals(Object other) {
        return other instanceof FencedLedger ledger && ledger.fence == fence && ledger.length == length;
    }

    @Override
    public int hashCode() {
        return Objects.hash(fence, length);
    }
}
