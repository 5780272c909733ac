package io.mandate.verify.programs;

import io.mandate.election.Election;
import io.mandate.election.store.LeaseStore;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** Candidates lead by priority and then in the order of their arrival, and closing one hands the election over. */
final class WhoLeads {
    private static final BlockingQueue<String> LEADERS = new LinkedBlockingQueue<>();

    private WhoLeads() {}

    public static void main(String[] args) throws Exception {
        try (LeaseStore store = Programs.open(args[0])) {
            for (List<String> names : List.of(List.of("c", "a", "b"), List.of("ordinary", "preferred"))) {
                String order = Programs.succession(store, names, name -> campaign(store, name), LEADERS);
                System.out.println(names + " lead in the order " + order);
            }

            // At the default TTL, because a leader looks for a higher priority at an interval that grows with the TTL.
            try (Election ordinary = Election.on(store).name("site").join();
                    Election preferred =
                            Election.on(store).name("site").priority(1).join()) {
                ordinary.runInEveryTerm(term -> LEADERS.add("ordinary"));
                LEADERS.take();
                preferred.runWhileLeading(term -> {});
                System.out.println("a leader hands over to a higher priority");
            }
        }
    }

    private static Election campaign(LeaseStore store, String name) {
        int priority = name.equals("preferred") ? 50 : 0;
        Election election =
                Programs.shop(store).candidate(name).priority(priority).join();
        election.runInEveryTerm(term -> LEADERS.add(term.candidate()));
        return election;
    }
}
