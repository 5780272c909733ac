package io.mandate.spring.boot.internal.advice;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CallRulesTest {
    @ParameterizedTest
    @CsvSource({
        "LASTS, OTHER, false, IN_CALLERS_WORK",
        "HAS_TERM, START, false, IF_STILL_VALID",
        "CLEANS_UP, OTHER, false, IN_CALLERS_TERM",
        "CLEANS_UP_LATE, LISTENER_OF_LOSS, false, IN_CALLERS_TERM",
        "CLEANS_UP_LATE, OTHER, true, SKIP",
        "OUTLIVES, OTHER, false, IF_LEADING_NEXT",
        "NOTHING, OTHER, true, IF_LEADING_NEXT",
        "NOTHING, OTHER, false, IF_LEADING",
        "NOTHING, START, true, IGNORE"
    })
    void aCallRunsInItsCallersTermOrElseOnTheLeader(
            CallRules.Caller caller, CallRules.Callee callee, boolean isGuarded, CallRules.Verdict verdict) {
        assertThat(CallRules.decide(caller, callee, isGuarded)).isEqualTo(verdict);
    }
}
