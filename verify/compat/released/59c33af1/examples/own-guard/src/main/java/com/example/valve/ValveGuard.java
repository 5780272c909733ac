package com.example.valve;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.guard.Guard;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.GuardedWork;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;

/** Guards a valve whose controller offers compare-and-set, for which a reference stands here. */
final class ValveGuard implements Guard<AtomicInteger> {
    private static final int TRIES_MAX = 100;

    /** What the controller replaces as a whole. */
    record Valve(int percent, Fence fence, Map<String, String> operations) {}

    private final AtomicReference<Valve> controller;

    ValveGuard(AtomicReference<Valve> controller) {
        this.controller = controller;
    }

    @Override
    public <T> T update(Term term, GuardedWork<AtomicInteger, T> work) {
        return replace(term, (percent, operations) -> run(term, work, percent));
    }

    @Override
    public String once(Term term, String operationId, GuardedWork<AtomicInteger, String> operation) {
        Guard.requireName("operation id", operationId);
        return replace(
                term,
                (percent, operations) -> operations.computeIfAbsent(
                        operationId, first -> Guard.requireResult(first, run(term, operation, percent))));
    }

    private <T> T replace(Term term, BiFunction<AtomicInteger, Map<String, String>, T> change) {
        for (int tries = 0; tries < TRIES_MAX; tries++) {
            Valve seen = controller.get();
            Fence fence = seen.fence().admit("the valve", term); // throws if a later leader has written
            AtomicInteger percent = new AtomicInteger(seen.percent());
            Map<String, String> operations = new HashMap<>(seen.operations());
            T result = change.apply(percent, operations);
            if (controller.compareAndSet(seen, new Valve(percent.get(), fence, operations))) {
                return result;
            }
        }
        throw GuardException.nothingWritten("the valve", "others were faster; try again", null);
    }

    private static <T> T run(Term term, GuardedWork<AtomicInteger, T> work, AtomicInteger percent) {
        try {
            return work.run(percent);
        } catch (Exception failed) {
            throw GuardException.unchecked("the valve", term, failed);
        }
    }
}
