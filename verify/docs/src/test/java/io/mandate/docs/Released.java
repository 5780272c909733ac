package io.mandate.docs;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;

/** The frozen copy of the release's pages and examples. */
final class Released {
    static final String FOLDER = "verify/compat/released/59c33af1";

    private static final List<String> FILES = Project.filesIn(Project.ROOT.resolve(FOLDER));

    static final List<Page> PAGES = FILES.stream()
            .filter(file -> file.endsWith(".md"))
            .map(file -> new Page(file, Project.read(file)))
            .toList();

    private Released() {}

    /** Compiles an example against the jars that today's example of that name has, and returns the errors. */
    static String compile(String example, Path classes) {
        List<String> sources = FILES.stream()
                .filter(file -> file.startsWith(FOLDER + "/examples/" + example + "/") && file.endsWith(".java"))
                .map(file -> Project.ROOT.resolve(file).toString())
                .toList();
        boolean isModule = sources.stream().anyMatch(file -> file.endsWith("module-info.java"));
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-parameters", "-d", classes.toString()));
        arguments.add(isModule ? "--module-path" : "--class-path");
        arguments.add(Project.read("examples/" + example + "/target/class-path").strip());
        arguments.addAll(sources);
        StringWriter output = new StringWriter();
        PrintWriter printed = new PrintWriter(output, true);
        int status =
                ToolProvider.findFirst("javac").orElseThrow().run(printed, printed, arguments.toArray(String[]::new));
        return status == 0 ? "" : output.toString();
    }

    /** Returns the Java block of a page that has this text. */
    static String snippet(String page, String text) {
        return PAGES.stream()
                .filter(each -> each.path().equals(FOLDER + "/" + page))
                .flatMap(each -> each.blocks("java"::equals))
                .map(Passage::text)
                .filter(code -> code.contains(text))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no Java block of " + page + " has " + text));
    }
}
