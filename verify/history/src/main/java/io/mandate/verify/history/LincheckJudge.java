package io.mandate.verify.history;

import java.util.List;

/**
 * Has Lincheck's verifier decide whether each key of a history is a linearizable {@link Register}. It searches for an
 * order of the operations, and knows neither the log nor the order of the revisions.
 */
public final class LincheckJudge {
    /**
     * The result for a history.
     *
     * @param windows all that were judged
     * @param refused the first ten that have no valid order, with their operations
     * @param undecided those whose search has reached its limit
     */
    public record Verdict(int windows, List<String> refused, int undecided) {}

    private LincheckJudge() {}

    public static Verdict judge(List<ClientOperation> operations) {
        Lincheck lincheck = new Lincheck(Register.class);
        RegisterOperation.byKey(operations).forEach((key, ofKey) -> {
            for (Window window : Window.cut(ofKey)) {
                lincheck.judge(
                        new Lincheck.Call("write", List.of(window.initial()), Register.WRITTEN, 0, 0),
                        window.operations().stream().map(LincheckJudge::call).toList(),
                        "key " + key + " has the value " + window.initial());
            }
        });
        return lincheck.verdict();
    }

    private static Lincheck.Call call(RegisterOperation operation) {
        long answer = operation.sees() ? operation.seen() : Register.WRITTEN;
        long from = operation.callNanos();
        long to = operation.returnNanos();
        return switch (operation.kind()) {
            case READ -> new Lincheck.Call("read", List.of(), answer, from, to);
            case WRITE -> new Lincheck.Call("write", List.of(operation.value()), answer, from, to);
            case CAS ->
                new Lincheck.Call("compareAndSwap", List.of(operation.expected(), operation.value()), answer, from, to);
        };
    }
}
