package io.mandate.spring.boot.internal.advice;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CallRulesTest {
    @ParameterizedTest
    @CsvSource({
        "LASTS, OTHER, IN_CALLERS_WORK",
        "HAS_TERM, START, IF_STILL_VALID",
        "CLEANS_UP, OTHER, IN_CALLERS_TERM",
        "CLEANS_UP_LATE, LISTENER_OF_LOSS, IN_CALLERS_TERM",
        "CLEANS_UP_LATE, OTHER, SKIP",
        "NOTHING, OTHER, IF_LEADING",
        "NOTHING, START, IGNORE"
    })
    void aCallRunsInItsCallersTermOrElseOnTheLeader(
            CallRules.Caller caller, CallRules.Callee callee, CallRules.Verdict verdict) {
        assertThat(CallRules.decide(caller, callee)).isEqualTo(verdict);
    }
}
