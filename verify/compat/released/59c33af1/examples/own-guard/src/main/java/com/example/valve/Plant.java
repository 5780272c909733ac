package com.example.valve;

import io.mandate.election.Election;
import io.mandate.election.Term;
import io.mandate.election.TermWork;
import io.mandate.election.guard.Fence;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.store.etcd.EtcdStore;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

/** Two leaders open a valve by the same operation, and the first one then tries to close it: {@code Plant STORE}. */
public final class Plant {
    private Plant() {}

    public static void main(String[] arguments) throws InterruptedException {
        AtomicReference<ValveGuard.Valve> valve = new AtomicReference<>(new ValveGuard.Valve(0, Fence.NONE, Map.of()));
        ValveGuard guard = new ValveGuard(valve);
        TermWork<Term> open = term -> {
            guard.once(term, "morning", percent -> "opened to " + percent.addAndGet(30));
            return term;
        };
        try (EtcdStore store = EtcdStore.connect(arguments[0]);
                Election election = Election.on(store).name("plant").join()) {
            Term first = election.whileLeading(open);
            election.whileLeading(open);
            guard.update(first, percent -> percent.getAndSet(0));
        } catch (StaleTokenException refused) {
            System.out.println(refused.getMessage());
        }
        System.out.println("the valve is at " + valve.get().percent() + " %");
    }
}
