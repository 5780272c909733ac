package io.mandate.cli.manual;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** A command as the man pages and completion scripts show it, without its hidden options and subcommands. */
record Topic(CommandSpec spec) {
    /** This command and all below it, each before its own subcommands. */
    List<Topic> all() {
        return Stream.concat(Stream.of(this), subcommands().stream().flatMap(below -> below.all().stream()))
                .toList();
    }

    /** Returns the subcommands sorted by name, because the order in which reflection finds methods varies. */
    List<Topic> subcommands() {
        return spec.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .filter(command -> !command.usageMessage().hidden())
                .sorted(Comparator.comparing(CommandSpec::name))
                .map(Topic::new)
                .toList();
    }

    List<OptionSpec> options() {
        return spec.options().stream()
                .filter(option -> !option.hidden())
                .sorted(Comparator.comparing(OptionSpec::longestName))
                .toList();
    }

    List<PositionalParamSpec> parameters() {
        return spec.positionalParameters();
    }

    String name() {
        return spec.name();
    }

    /** Returns the command's full name, beginning with "mandate", with the separator between the words. */
    String path(String separator) {
        return spec.qualifiedName(separator);
    }

    String summary() {
        return summary(spec.usageMessage().description());
    }

    /** The first sentence, without its full stop. */
    static String summary(String[] description) {
        return description.length == 0 ? "" : description[0].formatted().split("\\.(\\s|$)", 2)[0];
    }

    static boolean takesValue(OptionSpec option) {
        return option.arity().min() > 0;
    }
}
