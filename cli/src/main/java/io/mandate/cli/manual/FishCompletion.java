package io.mandate.cli.manual;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.OptionSpec;

/** The script for fish. */
final class FishCompletion {
    private static final String START = """
            # Completion of mandate for fish, written by 'mandate completion fish'.

            # Whether the words before the cursor match a pattern, in which a slash follows each of them.
            function __mandate_after
                set -l words (commandline -opc)
                set words[1] mandate
                string match -q -- $argv[1] (string join / -- $words '')
            end

            complete -c mandate -f
            complete -c mandate -n '__mandate_after "*/--/"' -a '(__fish_complete_command)'
            complete -c mandate -n '__mandate_after "*/--/*/"' -F
            """;

    private FishCompletion() {}

    static String of(Topic root) {
        return root.all().stream().flatMap(FishCompletion::lines).collect(Collectors.joining("\n", START, "\n"));
    }

    private static Stream<String> lines(Topic command) {
        List<String> offers = new ArrayList<>();
        command.subcommands().forEach(below -> offers.add(" -a " + below.name() + " -d " + quoted(below.summary())));
        command.options().forEach(option -> offers.add(option(option)));
        offers.add(offer(Values.ofParameters(command)));
        String pattern = command.path("/") + (command.subcommands().isEmpty() ? "/*" : "/");
        return offers.stream().map(offer -> "complete -c mandate -n '__mandate_after \"" + pattern + "\"'" + offer);
    }

    private static String option(OptionSpec option) {
        String flags = Stream.of(option.names())
                .map(flag -> flag.startsWith("--") ? " -l " + flag.substring(2) : " -o " + flag.substring(1))
                .collect(Collectors.joining());
        String value = Topic.takesValue(option) ? " -r" + offer(Values.of(option)) : "";
        return flags + value + " -d " + quoted(Topic.summary(option.description()));
    }

    private static String offer(Values values) {
        return switch (values.kind()) {
            case NONE, PROGRAMS -> " -f";
            case WORDS -> " -f -a " + quoted(values.words());
            case FILES -> " -F";
            case DIRECTORIES -> " -f -a '(__fish_complete_directories)'";
        };
    }

    private static String quoted(String text) {
        return "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'";
    }
}
