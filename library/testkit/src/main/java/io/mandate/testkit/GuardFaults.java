package io.mandate.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Term;
import io.mandate.election.guard.Guard;
import io.mandate.election.guard.GuardedWork;
import io.mandate.election.guard.StaleTokenException;
import java.util.ArrayList;
import java.util.List;

/** The checks of {@link GuardConformance} in which the work or the connection fails. */
final class GuardFaults<R> {
    /** Thrown by the work to simulate the death of its process. */
    private static final class Death extends Error {
        private static final long serialVersionUID = 1L;
    }

    private final GuardConformance<R> suite;

    GuardFaults(GuardConformance<R> suite) {
        this.suite = suite;
    }

    void dieAfterChanges() throws Exception {
        Term term = suite.nextTerm();
        assertThatThrownBy(() -> suite.open().once(term, "invoice 7", resource -> {
                    suite.append(resource, "half done");
                    throw new Death();
                }))
                .isInstanceOf(Death.class);
        assertThat(suite.entries()).isEmpty();

        assertThat(suite.open().once(term, "invoice 7", suite.appending("done", "result")))
                .isEqualTo("result");
        assertThat(suite.entries()).containsExactly("done");
    }

    void catchAnError() throws Exception {
        Guard<R> guard = suite.open();
        GuardedWork<R, String> catching = resource -> {
            suite.append(resource, "before");
            suite.provokeCaughtError(resource);
            try {
                suite.append(resource, "after");
            } catch (Exception refusedToo) {
                return "without the second entry";
            }
            return "";
        };
        for (boolean once : new boolean[] {false, true}) {
            Term old = suite.nextTerm();
            guard.fence(old);
            Term term = suite.nextTerm();
            List<String> none = suite.entries();
            List<String> whole = new ArrayList<>(none);
            whole.addAll(List.of("before", "after"));

            WriteOutcome told = WriteOutcome.of(
                    once ? () -> guard.once(term, "invoice 7", catching) : () -> guard.update(term, catching));

            assertThat(suite.entries())
                    .as("after %s", told)
                    .isIn(
                            switch (told) {
                                case WRITTEN -> List.of(whole);
                                case NOT_WRITTEN -> List.of(none);
                                case UNKNOWN -> List.of(whole, none);
                            });
            if (told == WriteOutcome.WRITTEN) {
                suite.assertRefused(old, StaleTokenException.class);
            }
        }
    }

    void loseAnAnswer() throws Exception {
        Guard<R> losing = suite.openLosingAnAnswer();
        Term term = suite.nextTerm();

        WriteOutcome told = WriteOutcome.of(() -> losing.once(term, "invoice 7", suite.appending("done", "first")));

        assertThat(suite.entries()).as("the write whose answer was lost").containsExactly("done");
        assertThat(told).isNotEqualTo(WriteOutcome.NOT_WRITTEN);
        assertThat(suite.open().once(term, "invoice 7", suite.appending("again", "second")))
                .isEqualTo("first");
        assertThat(suite.entries()).containsExactly("done");
    }
}
