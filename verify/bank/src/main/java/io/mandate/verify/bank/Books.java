package io.mandate.verify.bank;

import io.mandate.verify.bank.plan.Event;
import io.mandate.verify.bank.plan.Event.Kind;
import io.mandate.verify.bank.plan.Plan;
import io.mandate.verify.bank.plan.Transfer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * What the database holds after a round.
 *
 * @param balances by account
 * @param journal the ids of the transfers that were written
 */
record Books(List<Integer> balances, List<Integer> journal) {
    Books {
        balances = List.copyOf(balances);
        journal = List.copyOf(journal);
    }

    /** Returns where the books contradict themselves, or what the tellers have reported. */
    List<Event> faults(List<Transfer> transfers, List<Event> reported) {
        List<Event> faults = new ArrayList<>();
        int total = balances.stream().mapToInt(Integer::intValue).sum();
        int opening = balances.size() * Plan.OPENING_BALANCE;
        if (total != opening) {
            faults.add(new Event(Kind.WRONG_TOTAL, "the bank has " + total + " in place of " + opening));
        }
        // Lost updates can cancel each other in the total.
        for (int account = 0; account < balances.size(); account++) {
            int expected = balanceByJournal(account, transfers);
            if (balances.get(account) != expected) {
                faults.add(new Event(
                        Kind.LOST_UPDATE,
                        "account " + account + " has " + balances.get(account) + ", and by the journal " + expected));
            }
        }
        for (Transfer transfer : transfers) {
            String id = Integer.toString(transfer.id());
            int least = reported.contains(new Event(Kind.COMMITTED, id)) ? 1 : 0;
            int most = reported.contains(new Event(Kind.NOT_WRITTEN, id)) ? 0 : 1;
            int written = Collections.frequency(journal, transfer.id());
            if (written < least || written > most) {
                faults.add(new Event(Kind.WRONG_JOURNAL, transfer + " was written " + written + " times"));
            }
        }
        return faults;
    }

    private int balanceByJournal(int account, List<Transfer> transfers) {
        return Plan.OPENING_BALANCE
                + journal.stream()
                        .map(transfers::get)
                        .mapToInt(one ->
                                one.payee() == account ? one.amount() : one.payer() == account ? -one.amount() : 0)
                        .sum();
    }
}
