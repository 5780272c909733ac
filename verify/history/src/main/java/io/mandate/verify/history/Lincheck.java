package io.mandate.verify.history;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jetbrains.kotlinx.lincheck.Actor;
import org.jetbrains.kotlinx.lincheck.execution.ExecutionResult;
import org.jetbrains.kotlinx.lincheck.execution.ExecutionScenario;
import org.jetbrains.kotlinx.lincheck.execution.HBClock;
import org.jetbrains.kotlinx.lincheck.execution.ResultWithClock;
import org.jetbrains.kotlinx.lincheck.util.ValueResult;

/** Hands windows of a history to Lincheck's verifier, and adds up its verdicts. */
final class Lincheck {
    private static final int FINDINGS_MAX = 10;
    private static final int SHOWN_OPERATIONS_MAX = 12;

    /** An operation with its answer, as a call of the specification's method. */
    record Call(String method, List<Long> arguments, long answer, long callNanos, long returnNanos) {
        @Override
        public String toString() {
            return "[" + callNanos + ", " + returnNanos + "] " + method + arguments
                    + (answer == Register.WRITTEN ? "" : " gives " + answer);
        }
    }

    private final Class<?> specification;
    private final Map<String, Method> methods = new HashMap<>();
    private final List<String> refused = new ArrayList<>();
    private int windows;
    private int undecided;

    Lincheck(Class<?> specification) {
        this.specification = specification;
        Stream.of(specification.getDeclaredMethods()).forEach(method -> methods.put(method.getName(), method));
    }

    /**
     * Searches for an order of one window.
     *
     * @param first brings the specification into the state before the window
     * @param window in the order of the calls
     * @param state describes that state
     */
    void judge(Call first, List<Call> window, String state) {
        windows++;
        try {
            if (!isLinearizable(first, window) && refused.size() < FINDINGS_MAX) {
                refused.add(state + ", and no order explains the next " + window.size() + " operations: "
                        + window.subList(0, Math.min(window.size(), SHOWN_OPERATIONS_MAX)));
            }
        } catch (BoundedVerifier.LimitReached tooHard) {
            undecided++;
        }
    }

    LincheckJudge.Verdict verdict() {
        return new LincheckJudge.Verdict(windows, List.copyOf(refused), undecided);
    }

    private boolean isLinearizable(Call first, List<Call> window) {
        List<List<Call>> threads = threads(window);
        List<List<Actor>> calls = threads.stream()
                .map(thread -> thread.stream().map(this::actor).toList())
                .toList();
        List<List<ResultWithClock>> answers = threads.stream()
                .map(thread ->
                        thread.stream().map(call -> answer(call, threads)).toList())
                .toList();
        return new BoundedVerifier(specification)
                .verifyResults(
                        new ExecutionScenario(List.of(actor(first)), calls, List.of(), null),
                        new ExecutionResult(List.of(new ValueResult(first.answer)), answers, List.of()));
    }

    /** Lincheck wants threads. An operation goes to the first one that is idle at its call. */
    private static List<List<Call>> threads(List<Call> window) {
        List<List<Call>> threads = new ArrayList<>();
        for (Call call : window) {
            threads.stream()
                    .filter(thread -> thread.getLast().returnNanos < call.callNanos)
                    .findFirst()
                    .ifPresentOrElse(idle -> idle.add(call), () -> threads.add(new ArrayList<>(List.of(call))));
        }
        return threads;
    }

    private Actor actor(Call call) {
        return new Actor(Objects.requireNonNull(methods.get(call.method), call.method), call.arguments);
    }

    /** The clock says how many operations of each thread had returned before the call. */
    private static ResultWithClock answer(Call call, List<List<Call>> threads) {
        int[] returned = new int[threads.size()];
        Arrays.setAll(returned, thread -> (int) threads.get(thread).stream()
                .takeWhile(other -> other.returnNanos < call.callNanos)
                .count());
        return new ResultWithClock(new ValueResult(call.answer), new HBClock(returned));
    }
}
