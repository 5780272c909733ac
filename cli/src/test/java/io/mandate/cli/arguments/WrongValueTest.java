package io.mandate.cli.arguments;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.cli.Main;
import io.mandate.cli.exit.ExitCode;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WrongValueTest {
    private static String refusal(String line) {
        StringWriter err = new StringWriter();
        String[] words = line.split(" ", -1);
        int exitCode =
                Main.commandLine(words).setErr(new PrintWriter(err, true)).execute(words);
        assertThat(exitCode).isEqualTo(ExitCode.USAGE);
        return err.toString();
    }

    @ParameterizedTest
    @CsvSource({
        "partitions e1 --pin 3, --pin '3' must have the form PARTITION=MEMBER",
        "dev --port x, --port 'x' must be a whole number",
        "get k --timeout soon, --timeout: 'soon' is not a duration",
        "lease grant soon, TTL: 'soon' is not a duration",
        "lease grant 0, TTL in milliseconds 0 must be 100 or more"
    })
    void aWrongValueIsRefusedInOneLine(String line, String reason) {
        assertThat(refusal(line).lines()).singleElement().asString().startsWith("mandate: " + reason);
    }

    @Test
    void onlyCommandsThatTakeValuesAdviseHowToPassAHyphen() {
        assertThat(refusal("server --data-dri x"))
                .contains("no option '--data-dri'")
                .doesNotContain("after --");
        assertThat(refusal("put k -v")).contains("no option '-v'", "after --");
    }

    @ParameterizedTest
    @CsvSource({
        "gte k, get",
        "stauts, status",
        "delete k, del",
        "lease grnat 5s, grant",
        "get k --endpoint=a:1, --endpoints",
        "get --prefx, --prefix",
        "get k -json, --json",
        "get k -o jsno, json"
    })
    void aMistypedWordGetsTheOneThatWasMeant(String line, String meant) {
        assertThat(refusal(line).lines()).first().asString().endsWith("; did you mean '" + meant + "'?");
    }

    @Test
    void nothingFarOrHiddenIsSuggestedAndNoValueIsRepeated() {
        assertThat(refusal("frobnicate") + refusal("reherase")).doesNotContain("did you mean");
        assertThat(refusal("get k --pasword=secret")).doesNotContain("secret");
    }

    @Test
    void twoFormatsAreRefused() {
        assertThat(refusal("get k --json -o simple")).contains("two formats");
    }
}
