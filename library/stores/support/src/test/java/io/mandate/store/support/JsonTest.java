package io.mandate.store.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonTest {
    @Test
    void valuesAreFoundByTheirPath() {
        Json json = Json.parse("""
                { "metadata": {"name": "billing", "labels": {}, "fields": [ {"time": "2026"}, [], -1.5e+3 ]},
                  "spec" : { "": 0, "exists": true } }
                """);

        assertThat(json.text("metadata", "name")).isEqualTo("billing");
        assertThat(json.get("metadata", "fields", "0").text("time")).isEqualTo("2026");
        assertThat(json.get("metadata", "fields").elements())
                .extracting(Json::text)
                .containsExactly("", "", "-1.5e+3");
        assertThat(json.text("spec", "")).isEqualTo("0");
        assertThat(json.text("spec", "exists")).isEqualTo("true");
    }

    @Test
    void nullIsAsAbsentAsWhatIsNotThere() {
        Json json = Json.parse("{\"none\": null, \"text\": \"a\"}");

        assertThat(json.get("none")).isSameAs(Json.ABSENT);
        assertThat(json.get("missing", "below")).isSameAs(Json.ABSENT);
        assertThat(json.text("text", "below")).isEmpty();
        assertThat(json.get("missing").elements()).isEmpty();
    }

    @Test
    void anObjectHasItsNullMembersAndNoElements() {
        Json json = Json.parse("{\"0\": null}");

        assertThat(json.has("0")).isTrue();
        assertThat(json.has("1")).isFalse();
        assertThat(json.elements()).isEmpty();
    }

    @Test
    void aNumberIsNotWrittenAsAString() {
        assertThatThrownBy(() -> Json.write(Map.of("seconds", 15)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'seconds'");
    }

    @Test
    void escapedCharactersAreRead() {
        assertThat(Json.parse("\" \\\"\\\\\\/\\b\\f\\n\\r\\t\\u00fC\\ud83d\\ude42é \"")
                        .text())
                .isEqualTo(" \"\\/\b\f\n\r\tü🙂é ");
    }

    @Test
    void whatWasWrittenIsReadAgain() {
        StringBuilder every = new StringBuilder("🙂");
        for (char next = 0; next < Character.MIN_SURROGATE; next++) {
            every.append(next);
        }
        String json =
                Json.write(Map.of("object", Map.of("a", every, "b", ""), "\"name\"\n", "value", "none", Map.of()));

        Json read = Json.parse(json);
        assertThat(read.text("object", "a")).isEqualTo(every.toString());
        assertThat(read.text("\"name\"\n")).isEqualTo("value");
        assertThat(json).startsWith("{\"\\\"name\\\"\\n\":\"value\",\"none\":{},\"object\":{\"a\":\"🙂\\u0000");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " ",
                "{",
                "}",
                "[",
                "{]",
                "[1",
                "[1 2]",
                "[1,]",
                "[,1]",
                "{\"a\"}",
                "{\"a\":}",
                "{\"a\":1,}",
                "{a:1}",
                "{\"a\":1 \"b\":2}",
                "\"",
                "\"a",
                "\"\\",
                "\"\\x\"",
                "\"\\u12\"",
                "\"\\u12g4\"",
                "\"a\nb\"",
                "nul",
                "tru",
                "-",
                "01",
                "1.",
                ".5",
                "+1",
                "1e",
                "NaN",
                "TRUE",
                "[1] // remark",
                "'a'",
                "1 2",
                "{} {}",
                "<html>"
            })
    void whatIsNoJsonIsRefused(String text) {
        assertThatThrownBy(() -> Json.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageMatching("it is malformed, .* at line \\d+ column \\d+");
    }

    @Test
    void aMistakeIsNamedByItsPlaceAndNotQuoted() {
        assertThatThrownBy(() -> Json.parse("{\n\"secret\": \"\\uhush\"}"))
                .hasMessageContaining("at line 2 column")
                .hasMessageNotContainingAny("secret", "hush")
                .hasNoCause();
    }

    @ParameterizedTest
    @ValueSource(strings = {"9007199254740993", "-9223372036854775808", "18446744073709551615", "-0", "0.10"})
    void aNumberKeepsEachDigit(String number) {
        Json json = Json.parse("[" + number + "]");

        assertThat(json.text("0")).isEqualTo(number);
        assertThat(json.get("1")).isSameAs(Json.ABSENT);
        assertThat(Json.write(Map.of("a", json))).isEqualTo("{\"a\":[" + number + "]}");
    }

    @Test
    void aHundredLevelsAreReadAndMoreAreRefused() {
        assertThat(Json.parse("[".repeat(100) + "]".repeat(100)).text()).isEmpty();
        assertThatThrownBy(() -> Json.parse("[".repeat(101) + "]".repeat(101)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("100 levels");
    }

    @Test
    void whatWasParsedIsWrittenWithItsTypes() {
        String text = "{\"a\":[1.50,\"1\",true,null,{},[]],\"b\":\"\"}";

        assertThat(Json.write(Map.of("kept", Json.parse(text)))).isEqualTo("{\"kept\":" + text + "}");
        assertThat(Json.parse(text).names()).containsExactly("a", "b");
        assertThat(Json.parse(text).get("a").names()).isEmpty();
    }
}
