package io.mandate.verify.history;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jetbrains.kotlinx.lincheck.Actor;
import org.jetbrains.kotlinx.lincheck.ValueResult;
import org.jetbrains.kotlinx.lincheck.execution.ExecutionResult;
import org.jetbrains.kotlinx.lincheck.execution.ExecutionScenario;
import org.jetbrains.kotlinx.lincheck.execution.HBClock;
import org.jetbrains.kotlinx.lincheck.execution.ResultWithClock;

/**
 * Has Lincheck's verifier decide whether each key of a history is a linearizable {@link Register}. It searches for an
 * order of the operations, and knows neither the log nor the order of the revisions.
 */
public final class LincheckJudge {
    private static final int FINDINGS_MAX = 10;
    private static final int SHOWN_OPERATIONS_MAX = 12;

    private static final Method READ = method("read");
    private static final Method WRITE = method("write", long.class);
    private static final Method COMPARE_AND_SWAP = method("compareAndSwap", long.class, long.class);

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
        int windows = 0;
        int undecided = 0;
        List<String> refused = new ArrayList<>();
        for (var register : RegisterOperation.byKey(operations).entrySet()) {
            for (Window window : Window.cut(register.getValue())) {
                windows++;
                try {
                    if (!isLinearizable(window) && refused.size() < FINDINGS_MAX) {
                        refused.add(describe(register.getKey(), window));
                    }
                } catch (BoundedVerifier.LimitReached tooHard) {
                    undecided++;
                }
            }
        }
        return new Verdict(windows, List.copyOf(refused), undecided);
    }

    private static boolean isLinearizable(Window window) {
        List<List<RegisterOperation>> threads = threads(window);
        List<List<Actor>> calls = threads.stream()
                .map(thread -> thread.stream().map(LincheckJudge::call).toList())
                .toList();
        List<List<ResultWithClock>> answers = threads.stream()
                .map(thread -> thread.stream()
                        .map(operation -> answer(operation, threads))
                        .toList())
                .toList();
        return new BoundedVerifier()
                .verifyResults(
                        new ExecutionScenario(
                                List.of(new Actor(WRITE, List.of(window.initial()))), calls, List.of(), null),
                        new ExecutionResult(List.of(new ValueResult(Register.WRITTEN)), answers, List.of()));
    }

    /** Lincheck wants threads. An operation goes to the first one that is idle at its call. */
    private static List<List<RegisterOperation>> threads(Window window) {
        List<List<RegisterOperation>> threads = new ArrayList<>();
        for (RegisterOperation operation : window.operations()) {
            threads.stream()
                    .filter(thread -> thread.get(thread.size() - 1).returnNanos() < operation.callNanos())
                    .findFirst()
                    .ifPresentOrElse(
                            idle -> idle.add(operation), () -> threads.add(new ArrayList<>(List.of(operation))));
        }
        return threads;
    }

    private static Actor call(RegisterOperation operation) {
        return switch (operation.kind()) {
            case READ -> new Actor(READ, List.of());
            case WRITE -> new Actor(WRITE, List.of(operation.value()));
            case CAS -> new Actor(COMPARE_AND_SWAP, List.of(operation.expected(), operation.value()));
        };
    }

    /** The clock says how many operations of each thread had returned before the call. */
    private static ResultWithClock answer(RegisterOperation operation, List<List<RegisterOperation>> threads) {
        int[] returned = new int[threads.size()];
        Arrays.setAll(returned, thread -> (int) threads.get(thread).stream()
                .takeWhile(other -> other.returnNanos() < operation.callNanos())
                .count());
        return new ResultWithClock(
                new ValueResult(operation.sees() ? operation.seen() : Register.WRITTEN), new HBClock(returned));
    }

    private static String describe(int key, Window window) {
        List<RegisterOperation> all = window.operations();
        return "key " + key + " has the value " + window.initial() + ", and no order explains the next " + all.size()
                + " operations: " + all.subList(0, Math.min(all.size(), SHOWN_OPERATIONS_MAX));
    }

    private static Method method(String name, Class<?>... parameters) {
        try {
            return Register.class.getMethod(name, parameters);
        } catch (NoSuchMethodException renamed) {
            throw new LinkageError("Register has no method " + name, renamed);
        }
    }
}
