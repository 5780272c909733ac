package io.mandate.verify.bank;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.verify.bank.plan.Event;
import io.mandate.verify.bank.plan.Event.Kind;
import io.mandate.verify.bank.plan.Plan;
import io.mandate.verify.bank.plan.Transfer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs only where the bank does, so that {@code mvn verify} starts no JVM for this module. */
@Tag("servers")
class RoundTest {
    private final Plan plan = new Plan(1);
    private final List<Integer> balances = new ArrayList<>(Collections.nCopies(Plan.ACCOUNTS, Plan.OPENING_BALANCE));
    private final List<Integer> journal = new ArrayList<>();
    private final List<Event> reported = new ArrayList<>(List.of(new Event(Kind.BYSTANDER_WROTE, "0")));

    private void add(int account, int amount) {
        balances.set(account, balances.get(account) + amount);
    }

    private void write(Transfer transfer) {
        add(transfer.payer(), -transfer.amount());
        add(transfer.payee(), transfer.amount());
        journal.add(transfer.id());
    }

    private List<Kind> faults() {
        return Round.judged(plan, reported, new Books(balances, journal), true).faults().stream()
                .map(Event::kind)
                .toList();
    }

    @Test
    void booksThatFollowFromTheJournalPass() {
        plan.transfers().forEach(this::write);

        assertThat(faults()).isEmpty();
    }

    @Test
    void lostUpdatesAreFoundAlsoIfTheyCancelEachOther() {
        plan.transfers().forEach(this::write);
        add(0, 7);
        assertThat(faults()).containsExactly(Kind.WRONG_TOTAL, Kind.LOST_UPDATE);

        add(1, -7);
        assertThat(faults()).containsExactly(Kind.LOST_UPDATE, Kind.LOST_UPDATE);
    }

    @Test
    void theJournalMustAgreeWithWhatTheTellersWereTold() {
        plan.transfers().stream().skip(1).forEach(this::write);
        reported.add(new Event(Kind.COMMITTED, "0"));
        reported.add(new Event(Kind.NOT_WRITTEN, "1"));
        write(plan.transfers().get(2));

        assertThat(faults()).containsExactly(Kind.WRONG_JOURNAL, Kind.WRONG_JOURNAL, Kind.WRONG_JOURNAL);
    }

    @Test
    void aBankThatRefusesEverythingFails() {
        assertThat(faults()).containsExactly(Kind.TOO_FEW_COMMITS);
    }
}
