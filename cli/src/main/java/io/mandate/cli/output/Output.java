package io.mandate.cli.output;

import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The option {@code --output}, and the methods that print results in the chosen format. */
public final class Output {
    enum Format {
        TABLE,
        SIMPLE,
        JSON
    }

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    private @Nullable Format format;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "table|simple|json",
            description = "For people (the default), values with tabs between them, or an object per line.")
    void choose(@Nullable Format chosen) {
        if (format != null && chosen != null && format != chosen) {
            throw new ParameterException(spec.commandLine(), "--json and --output name two formats: give one");
        }
        format = chosen;
    }

    @Option(names = "--json", description = "The same as --output json.")
    void chooseJson(boolean json) {
        if (json) {
            choose(Format.JSON);
        }
    }

    /** Whether the output is for people. */
    public boolean isTable() {
        return format == null || format == Format.TABLE;
    }

    /** Whether the output is JSON. */
    public boolean isJson() {
        return format == Format.JSON;
    }

    /** Prints one result. The table format prints {@code lines} instead, which may be none. */
    public void print(Fields result, String... lines) {
        print(List.of(result), () -> List.of(lines));
    }

    /** Prints results. The table format prints the lines of {@code forPeople} instead. */
    public void print(List<Fields> results, Supplier<List<String>> forPeople) {
        write(lines(results, forPeople));
    }

    /** Prints results that all have the same fields, none of them nested. The table uses their names as headings. */
    public void print(List<Fields> results) {
        if (!results.isEmpty()) {
            List<String> headings = results.getFirst().names().stream()
                    .map(name -> name.toUpperCase(Locale.ROOT))
                    .toList();
            print(
                    results,
                    () -> Table.lines(
                            headings, results.stream().map(Fields::cells).toList()));
        }
    }

    /** What {@link #print(List, Supplier)} would print. */
    public List<String> lines(List<Fields> results, Supplier<List<String>> forPeople) {
        return isTable()
                ? forPeople.get()
                : results.stream()
                        .map(result -> isJson() ? result.json().toString() : String.join("\t", result.cells()))
                        .toList();
    }

    /** Prints lines as they are. */
    public void write(List<String> lines) {
        PrintWriter out = spec.commandLine().getOut();
        lines.forEach(out::println);
        out.flush();
    }

    /** Whether the output cannot be written, so that nobody reads it any more. */
    public boolean isClosed() {
        return spec.commandLine().getOut().checkError();
    }
}
