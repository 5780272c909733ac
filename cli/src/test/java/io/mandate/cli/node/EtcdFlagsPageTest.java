package io.mandate.cli.node;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Generates the table of docs/server/etcd-flags.md, with {@code -Dflags.rewrite=true}, and checks it otherwise. */
class EtcdFlagsPageTest {
    private static final Path PAGE = Path.of("../docs/server/etcd-flags.md");
    private static final String HEAD = "| flags | what a node does | why |\n|---|---|---|\n";

    @Test
    void thePageHasEveryFlagWithWhatANodeDoes() throws IOException {
        String page = Files.readString(PAGE);
        String expected = page.substring(0, page.indexOf(HEAD)) + HEAD + served() + others();
        if (Boolean.getBoolean("flags.rewrite")) {
            Files.writeString(PAGE, expected);
        }
        assertThat(Files.readString(PAGE)).isEqualTo(expected);
    }

    @Test
    void noFlagIsBothServedAndNot() {
        assertThat(Stream.concat(servedNames(), EtcdFlag.ALL.stream().map(EtcdFlag::name)))
                .doesNotHaveDuplicates();
    }

    private static Stream<String> servedNames() {
        return new CommandLine(new ServerCommand())
                .getCommandSpec().options().stream()
                        .map(option ->
                                SettingNames.canonical(option.longestName().substring(2)));
    }

    private static String served() {
        return "| " + listed(servedNames().sorted()) + " | serves them | `mandate server --help` describes them. |\n";
    }

    private static String others() {
        return EtcdFlag.ALL.stream()
                .collect(groupingBy(EtcdFlag::reason, LinkedHashMap::new, toList()))
                .values()
                .stream()
                .map(EtcdFlagsPageTest::row)
                .collect(joining());
    }

    private static String row(List<EtcdFlag> flags) {
        EtcdFlag first = flags.get(0);
        String verdict = switch (first.harmless()) {
            case EtcdFlag.ANY -> "ignores";
            case "" -> "**refuses**";
            default -> "**refuses** all but `" + first.harmless().replace("\\", "") + "`";
        };
        String unless = first.unless() == EtcdFlag.Unless.NEVER ? "" : ", unless " + first.unless().text;
        return "| " + listed(flags.stream().map(EtcdFlag::name)) + " | " + verdict + unless + " | " + first.reason()
                + " |\n";
    }

    private static String listed(Stream<String> names) {
        return names.map(name -> "`" + name + "`").collect(joining(", "));
    }
}
