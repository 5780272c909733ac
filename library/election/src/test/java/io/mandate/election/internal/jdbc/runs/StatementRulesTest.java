package io.mandate.election.internal.jdbc.runs;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.internal.jdbc.runs.StatementRules.Action;
import io.mandate.election.internal.jdbc.runs.StatementRules.Kind;
import io.mandate.election.internal.jdbc.runs.StatementRules.Phase;
import io.mandate.election.internal.jdbc.runs.StatementRules.Row;
import io.mandate.election.internal.jdbc.runs.StatementRules.Rule;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** One case for each row of the table, and what must hold across all rows. */
class StatementRulesTest {
    record Case(String story, Phase phase, Rule rule, Kind kind, Action action) {
        /** Parses "story: PHASE RULE KIND ACTION". */
        static Case of(String line) {
            String[] parts = line.split(": *", -1);
            String[] words = parts[1].split(" +", -1);
            return new Case(
                    parts[0],
                    Phase.valueOf(words[0]),
                    Rule.valueOf(words[1]),
                    Kind.valueOf(words[2]),
                    Action.valueOf(words[3]));
        }

        Row row() {
            return StatementRules.TABLE.stream()
                    .filter(row -> row.fits(phase, rule, kind))
                    .findFirst()
                    .orElseThrow();
        }
    }

    static Stream<Case> cases() {
        return """
                an outer transaction writes within a piece:  FENCED        READS_ONLY  WRITE     REFUSE
                a piece locks tables:                        UNIT          READS_ONLY  LOCK      REFUSE_LOCK
                a piece commits by SQL:                      UNIT          READS_ONLY  ENDING    REFUSE_END
                DDL on MySQL between pieces:                 FENCED        FENCE_FIRST ENDING    SEND_CONFIRMED
                a piece writes:                              UNIT          READS_ONLY  WRITE     SEND_FENCED
                a transaction chooses its schema:            FIRST         FENCE_FIRST SETTING   SEND_SETTING
                a declared write with auto-commit:           AUTO_COMMIT   FREE        WRITE     SEND
                a query that streams its rows:               AUTO_COMMIT   READS_ONLY  TRUSTED   SEND
                SQL begins a transaction:                    AUTO_COMMIT   FENCE_FIRST BEGIN     SEND_BEGIN
                a write with auto-commit:                    AUTO_COMMIT   FENCE_FIRST WRITE     WRAP
                a declared write in a transaction:           OPEN          FREE        WRITE     SEND_FREE
                a call in a read-only transaction:           HINTED        FENCE_FIRST WRITE     WATCH_IF_ASKABLE
                a write to another database between pieces:  READING       FENCE_FIRST WRITE     FENCE
                the first query between pieces:              FIRST         FENCE_FIRST QUERY     FENCE_IF_WRITABLE
                a savepoint in a listener:                   OPEN          FENCE_FIRST SAVEPOINT FENCE_IF_WRITABLE
                a call in a new transaction within a piece:  FIRST         READS_ONLY  WRITE     TRY
                a script that commits beside a piece:        READING       READS_ONLY  ENDING    REFUSE_UNLESS_IDS
                a query in a new transaction within a piece: FIRST         READS_ONLY  QUERY     WATCH
                """.lines().map(Case::of);
    }

    @ParameterizedTest
    @MethodSource("cases")
    void aStatementGetsItsAction(Case sent) {
        assertThat(StatementRules.actionFor(sent.phase, sent.rule, sent.kind)).isEqualTo(sent.action);
    }

    @Test
    void eachRowHasACase() {
        assertThat(cases().map(Case::row)).containsExactlyElementsOf(StatementRules.TABLE);
    }

    @Test
    void nothingEndsTheTransactionOfASlotOrPiece() {
        for (Rule rule : Rule.values()) {
            for (Kind kind : List.of(Kind.ENDING, Kind.SWITCH, Kind.LOCK)) {
                assertThat(StatementRules.actionFor(Phase.UNIT, rule, kind))
                        .isIn(Action.REFUSE_END, Action.REFUSE_LOCK);
            }
        }
    }

    @Test
    void onlyADeclaredWriteIsSentWithNeitherFenceNorProbe() {
        for (Phase phase : Phase.values()) {
            for (Rule rule : List.of(Rule.FENCE_FIRST, Rule.READS_ONLY)) {
                for (Kind kind : List.of(Kind.WRITE, Kind.ENDING, Kind.LOCK)) {
                    Action action = StatementRules.actionFor(phase, rule, kind);
                    assertThat(action).isNotIn(Action.SEND, Action.SEND_FREE, Action.SEND_SETTING, Action.WATCH);
                    assertThat(phase.hasFence() || (action != Action.SEND_FENCED && action != Action.SEND_CONFIRMED))
                            .as("%s %s %s", phase, rule, kind)
                            .isTrue();
                }
            }
        }
    }
}
