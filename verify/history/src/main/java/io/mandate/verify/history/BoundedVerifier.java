package io.mandate.verify.history;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jetbrains.kotlinx.lincheck.execution.ExecutionResult;
import org.jetbrains.kotlinx.lincheck.execution.ExecutionScenario;
import org.jetbrains.lincheck.datastructures.verifier.AbstractLTSVerifier;
import org.jetbrains.lincheck.datastructures.verifier.LTS;
import org.jetbrains.lincheck.datastructures.verifier.LinearizabilityVerifier;
import org.jetbrains.lincheck.datastructures.verifier.VerifierContext;
import org.jspecify.annotations.Nullable;

/**
 * Lincheck's search for one window, which does not enter a position twice and has a limit. Lincheck is made for a dozen
 * operations, and would try every order of those that overlap. Each step is still Lincheck's, so this class cannot make
 * it accept anything.
 */
final class BoundedVerifier extends AbstractLTSVerifier {
    private static final int POSITIONS_MAX = 200_000;

    /** The search is recursive. */
    private static final int OPERATIONS_MAX = 2_000;

    /** The window is too long, or too many of its operations overlap. */
    static final class LimitReached extends RuntimeException {}

    private record Position(LTS.State state, List<Integer> executed) {}

    static {
        LincheckAgent.install();
    }

    private final LinearizabilityVerifier lincheck;
    private final Set<Position> entered = new HashSet<>();

    BoundedVerifier(Class<?> specification) {
        super(specification);
        this.lincheck = new LinearizabilityVerifier(specification);
    }

    @Override
    public LTS getLts() {
        return lincheck.getLts();
    }

    @Override
    public VerifierContext createInitialContext(ExecutionScenario scenario, ExecutionResult results) {
        if (scenario.getThreads().stream().mapToInt(List::size).sum() > OPERATIONS_MAX) {
            throw new LimitReached();
        }
        return new Context(
                scenario, results, lincheck.createInitialContext(scenario, results), new int[scenario.getNThreads()]);
    }

    private final class Context extends VerifierContext {
        private final VerifierContext ofLincheck;

        Context(ExecutionScenario scenario, ExecutionResult results, VerifierContext ofLincheck, int[] executed) {
            super(
                    scenario,
                    results,
                    ofLincheck.getState(),
                    executed,
                    new boolean[executed.length],
                    new int[executed.length]);
            this.ofLincheck = ofLincheck;
        }

        @Override
        public @Nullable VerifierContext nextContext(int thread) {
            VerifierContext next = ofLincheck.nextContext(thread);
            if (next == null) {
                return null;
            }
            int[] executed = getExecuted().clone();
            executed[thread]++;
            if (!entered.add(new Position(
                    next.getState(), Arrays.stream(executed).boxed().toList()))) {
                return null;
            }
            if (entered.size() > POSITIONS_MAX) {
                throw new LimitReached();
            }
            return new Context(getScenario(), getResults(), next, executed);
        }
    }
}
