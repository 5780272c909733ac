import io.mandate.cli.Main;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import org.asciidoctor.Asciidoctor;
import org.asciidoctor.Attributes;
import org.asciidoctor.Options;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.codegen.docgen.manpage.ManPageGenerator;

/** Writes the distribution's {@code share}: the manual pages, and the scripts for completion. */
final class Share {
    /** zsh runs a file of its fpath at the first tab key, so the file also has to answer that key. */
    private static final String FOR_FPATH = "#compdef mandate\n%s_bash_complete -o default -F _complete_mandate\n";

    private Share() {}

    /** Takes the destination, Maven's version and the time of the release. */
    public static void main(String[] arguments) throws IOException {
        Path share = Path.of(arguments[0]);
        write(share.resolve("bash-completion/completions/mandate"), completion("bash"));
        write(share.resolve("zsh/vendor-completions/_mandate"), FOR_FPATH.formatted(completion("zsh")));
        LocalDate day = OffsetDateTime.parse(arguments[2]).toLocalDate();
        Attributes attributes = Attributes.builder()
                .attribute("docdate", day.toString())
                .attribute("mansource", "Mandate " + arguments[1])
                .build();
        Options options = Options.builder()
                .backend("manpage")
                .standalone(true)
                .attributes(attributes)
                .build();
        try (Asciidoctor asciidoctor = Asciidoctor.Factory.create()) {
            writePages(Main.commandLine(), share.resolve("man/man1"), asciidoctor, options);
        }
    }

    private static String completion(String shell) {
        StringWriter script = new StringWriter();
        if (Main.commandLine().setOut(new PrintWriter(script)).execute("completion", shell) != 0) {
            throw new IllegalStateException("'mandate completion " + shell + "' has failed");
        }
        return script.toString();
    }

    private static void writePages(CommandLine command, Path directory, Asciidoctor asciidoctor, Options options)
            throws IOException {
        CommandSpec spec = command.getCommandSpec();
        if (spec.usageMessage().hidden()) {
            return;
        }
        // picocli omits a footer without a heading, and would break the synopsis within its labels.
        spec.usageMessage().footerHeading("Notes").width(10_000);
        StringWriter page = new StringWriter();
        ManPageGenerator.writeSingleManPage(new PrintWriter(page), spec);
        // AsciiDoc would take the brackets of a label such as NAME[:PASSWORD] for attributes of what follows, and the
        // "--" of an example for a dash.
        String source = page.toString().replace("]_", "{endsb}_").replace(" -- ", " \\-- ");
        write(directory.resolve(spec.qualifiedName("-") + ".1"), asciidoctor.convert(source, options));
        for (CommandLine below : command.getSubcommands().values()) {
            writePages(below, directory, asciidoctor, options);
        }
    }

    private static void write(Path file, String content) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, content);
    }
}
