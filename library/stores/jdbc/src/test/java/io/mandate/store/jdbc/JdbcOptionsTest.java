package io.mandate.store.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JdbcOptionsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {"mandate", "ops.mandate", "db.ops.mandate_2", "\"Mandate\"", "ops.\"a \"\"b\"\".c\"", "größe"})
    void aTableIsNamedAsInSql(String name) {
        assertThat(JdbcOptions.DEFAULT.table(name).table()).isEqualTo(name);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "mandate; DROP TABLE job",
                "a b",
                "a.b.c.d",
                "a..b",
                "\"a",
                "\"a\"b\"",
                "\"a`b\"",
                "2nd",
                "`a`"
            })
    void whatIsNoNameOfATableIsRefused(String name) {
        assertThatThrownBy(() -> JdbcOptions.DEFAULT.table(name))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("'" + name + "'", "ops.mandate");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PT-1S", "PT0S", "PT0.049S", "PT61S", "P365000000D"})
    void aTimeoutOutOfItsBoundsIsRefused(Duration timeout) {
        assertThatThrownBy(() -> JdbcOptions.DEFAULT.timeout(timeout))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll(timeout.toString(), "PT0.05S", "PT1M");
    }

    @Test
    void withTimeoutChangesOnlyTheTimeout() {
        Duration limit = Duration.ofSeconds(7);

        assertThat(JdbcOptions.DEFAULT.table("other").withTimeout(limit))
                .isEqualTo(new JdbcOptions("other", Replication.UNDECLARED, limit, null, false));
    }
}
