package io.mandate.cli.manual;

import java.time.LocalDate;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The page of one command, in the language man(7). It has the texts of {@code --help}. */
final class ManPage {
    private final StringBuilder page = new StringBuilder();

    private ManPage() {}

    static String of(Topic command, String version, LocalDate day) {
        ManPage man = new ManPage();
        man.line(".TH " + command.path("-").toUpperCase(Locale.ROOT) + " 1 " + day + " \"Mandate " + version + "\"");
        // Turn hyphenation off, because a flag that is split over two lines cannot be searched for.
        man.line(".nh\n.ad l\n.SH NAME");
        man.line(command.path("-") + " \\- " + escaped(command.summary()));
        man.line(".SH SYNOPSIS");
        man.line(bold(command.path(" ")) + escaped(synopsis(command)));
        man.paragraphs("DESCRIPTION", command.spec().usageMessage().description());
        man.list("COMMANDS", command.subcommands(), below -> bold(below.name()), below -> below.summary() + ".");
        man.list("ARGUMENTS", command.parameters(), ManPage::label, ManPage::description);
        man.list("OPTIONS", command.options(), ManPage::flags, ManPage::description);
        man.paragraphs("NOTES", command.spec().usageMessage().footer());
        man.line(".SH SEE ALSO");
        man.line(Stream.concat(
                        Stream.ofNullable(command.spec().parent()).map(Topic::new), command.subcommands().stream())
                .map(other -> bold(other.path("-")) + "(1)")
                .collect(Collectors.joining(",\n")));
        return man.page.toString();
    }

    private static String synopsis(Topic command) {
        if (!command.subcommands().isEmpty()) {
            return " COMMAND";
        }
        StringBuilder text = new StringBuilder(" [OPTION]...");
        command.options().stream()
                .filter(option -> option.required() && option.group() == null)
                .forEach(option -> text.append(' ')
                        .append(option.longestName())
                        .append('=')
                        .append(option.paramLabel()));
        command.spec().argGroups().forEach(group -> text.append(' ').append(group.synopsis()));
        for (ArgSpec parameter : command.parameters()) {
            String label = parameter.isMultiValue() ? "-- " + parameter.paramLabel() + "..." : parameter.paramLabel();
            text.append(parameter.arity().min() == 0 ? " [" + label + "]" : " " + label);
        }
        return text.toString();
    }

    private void paragraphs(String heading, String[] lines) {
        String before = ".SH " + heading;
        for (String paragraph : String.join("\n", lines).formatted().split("\n\n", -1)) {
            if (!paragraph.isBlank()) {
                line(before);
                // In man(7), an indented line starts a new output line, but the unindented line after it needs an
                // explicit break.
                line(escaped(paragraph.strip()).replaceAll("(?m)^( .*\n)(?=\\S)", "$1.br\n"));
                before = ".PP";
            }
        }
    }

    private <T> void list(String heading, List<T> items, Function<T, String> tag, Function<T, String> text) {
        if (!items.isEmpty()) {
            line(".SH " + heading);
        }
        items.forEach(item -> line(".TP\n" + tag.apply(item) + "\n" + escaped(text.apply(item))));
    }

    private void line(String line) {
        page.append(line).append('\n');
    }

    private static String flags(OptionSpec option) {
        return Stream.of(option.names()).map(ManPage::bold).collect(Collectors.joining(", "))
                + (Topic.takesValue(option) ? "=" + label(option) : "");
    }

    private static String description(ArgSpec argument) {
        return String.join(" ", argument.description()).formatted();
    }

    private static String label(ArgSpec argument) {
        return "\\fI" + escaped(argument.paramLabel()) + "\\fR";
    }

    private static String bold(String text) {
        return "\\fB" + escaped(text) + "\\fR";
    }

    private static String escaped(String text) {
        return text.replace("\\", "\\e")
                .replace("-", "\\-")
                .replace("'", "\\(aq")
                .replace("~", "\\(ti")
                .replaceAll("(?m)^\\.", "\\\\&.");
    }
}
