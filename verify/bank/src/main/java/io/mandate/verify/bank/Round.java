package io.mandate.verify.bank;

import io.mandate.verify.bank.plan.Event;
import io.mandate.verify.bank.plan.Event.Kind;
import io.mandate.verify.bank.plan.Plan;
import java.util.ArrayList;
import java.util.List;

/** Everything that has happened in the run of one seed. */
record Round(Plan plan, List<Event> events) {
    /** Of the transfers that do not stall. The rest is room for late KILLs. */
    private static final double COMMITTED_SHARE_MIN = 0.9;

    Round {
        events = List.copyOf(events);
    }

    /** @param finished false if the round was cut short, which then explains that little was written */
    static Round judged(Plan plan, List<Event> reported, Books books, boolean finished) {
        List<Event> events = new ArrayList<>(reported);
        events.addAll(books.faults(plan.transfers(), reported));
        List<Boolean> written = plan.transfers().stream()
                .filter(transfer -> !transfer.stalls())
                .map(transfer -> books.journal().contains(transfer.id()))
                .toList();
        long committed = written.stream().filter(Boolean::booleanValue).count();
        if (finished && committed < COMMITTED_SHARE_MIN * written.size()) {
            events.add(new Event(
                    Kind.TOO_FEW_COMMITS, committed + " of " + written.size() + " transfers without a stall"));
        }
        if (finished && reported.stream().noneMatch(event -> event.kind() == Kind.BYSTANDER_WROTE)) {
            events.add(new Event(Kind.TOO_FEW_COMMITS, "no bystander has written"));
        }
        return new Round(plan, events);
    }

    List<Event> faults() {
        return events.stream().filter(event -> event.kind().isFault()).toList();
    }
}
