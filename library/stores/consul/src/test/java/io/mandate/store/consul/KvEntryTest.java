package io.mandate.store.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;

class KvEntryTest {
    @Test
    void entriesAreReadInAnyLayoutAndOrder() {
        String compact = "{\"Results\":[{\"KV\":{\"LockIndex\":0,\"Key\":\"mandate/keys/1.record\",\"Flags\":0,"
                + "\"Value\":\"R3LDvMOfZQ==\",\"ModifyIndex\":18446744073709551615}}],\"Errors\":null}";
        String indented = """
                {
                    "Errors": null,
                    "Results": [
                        {
                            "KV": {
                                "ModifyIndex": 13,
                                "Session": "adf4238a-882b-9ddc-4a9d-5b6758e4159e",
                                "Value": null,
                                "Key": "mandate/keys/2.record"
                            }
                        }
                    ]
                }
                """;

        assertThat(KvEntry.parse(compact))
                .containsExactly(new KvEntry("mandate/keys/1.record", "Grüße", "18446744073709551615"));
        assertThat(KvEntry.parse(indented)).containsExactly(new KvEntry("mandate/keys/2.record", "", "13"));
        assertThat(KvEntry.parse("{\"Results\":[],\"Errors\":null,\"Index\":0}"))
                .isEmpty();
    }

    /** A gateway that encodes the answer anew may escape slashes, and Base64 has them too. */
    @Test
    void escapesAndBracesInStringsAreRead() {
        String json = """
                {"Results": [{"KV": {"Key" : "a\\/{b}\\u0026.record", "Value": "Pz8\\/", "ModifyIndex": 7}}]}
                """;

        assertThat(KvEntry.parse(json)).containsExactly(new KvEntry("a/{b}&.record", "???", "7"));
    }

    @Test
    void anAnswerThatIsCutOffOrForeignIsNotTakenForOneWithoutRecords() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> KvEntry.parse("{\"Results\":[{\"KV\":{\"Key\":\"mandate/leases/1.record\","));
        assertThatIllegalArgumentException().isThrownBy(() -> KvEntry.parse("{\"page\":{\"Results\":0}}"));
        assertThat(KvEntry.parse("{\"Results\":null,\"Errors\":null}")).isEmpty();
    }
}
