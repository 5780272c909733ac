package io.mandate.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FieldsTest {
    @Test
    void aTokenThatADoubleWouldRoundIsAlsoAStringAndNoFurtherColumn() {
        Fields fields =
                new Fields().withExact("token", 130_000_000_000_000_001L).with("candidate", "ada");

        assertThat(fields.json())
                .hasToString(
                        "{\"token\":130000000000000001,\"candidate\":\"ada\",\"tokenString\":\"130000000000000001\"}");
        assertThat(fields.names()).containsExactly("token", "candidate");
        assertThat(fields.cells()).containsExactly("130000000000000001", "ada");
    }
}
