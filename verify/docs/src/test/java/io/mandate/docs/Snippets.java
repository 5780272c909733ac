package io.mandate.docs;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.util.JavacTask;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * Compiles the Java blocks of pages. The use of a deprecated API is a fault too.
 *
 * <p>A block with a {@code main} method or a package is a whole file, and is compiled exactly as it is printed. All
 * other blocks are fragments: either statements, or declarations of types and methods. The fragments of a page are
 * compiled together:
 *
 * <ul>
 *   <li>An import holds for the whole page, also one in a comment. Only the common packages of the JDK need none.
 *   <li>They see each other's types and methods, and the members of {@link Given}.
 *   <li>The page declares all else that they assume in a comment, as the members of an abstract class: {@code <!--
 *       given: String orderId; abstract void ship(String id); -->}.
 * </ul>
 */
final class Snippets {
    private static final List<String> JDK_PACKAGES = List.of(
            "java.io",
            "java.net",
            "java.net.http",
            "java.nio.file",
            "java.sql",
            "java.time",
            "java.util",
            "java.util.concurrent",
            "java.util.function",
            "javax.sql");
    private static final List<String> OPTIONS = List.of(
            "-proc:none",
            "-Xlint:deprecation,removal",
            "-XDshould-stop.ifError=FLOW",
            "-classpath",
            System.getProperty("java.class.path"));
    private static final Pattern IMPORT = Pattern.compile("(?m)^import .*;");
    private static final Pattern GIVEN = Pattern.compile("(?s)(?<=<!-- given:).*?(?=-->)");

    private final JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    private final StandardJavaFileManager files =
            compiler.getStandardFileManager(null, Locale.ROOT, StandardCharsets.UTF_8);
    private final List<Source> sources = new ArrayList<>();

    private Snippets() {}

    static List<String> faultsOf(List<Page> pages) throws IOException {
        Snippets snippets = new Snippets();
        try {
            for (Page page : pages) {
                snippets.add(page);
            }
            return snippets.compile();
        } finally {
            snippets.files.close();
        }
    }

    private void add(Page page) throws IOException {
        List<Passage> blocks = page.blocks("java"::equals).toList();
        List<Passage> fragments = new ArrayList<>();
        for (Passage block : blocks) {
            if (block.text().contains("static void main(") || block.text().startsWith("package ")) {
                newSource(block).add(block, block.text().replaceFirst("(?m)^package .*;", ""));
            } else {
                fragments.add(block);
            }
        }
        if (fragments.isEmpty()) {
            return;
        }
        Passage first = fragments.get(0);
        Source source = newSource(first);
        JDK_PACKAGES.forEach(name -> source.add(first, "import " + name + ".*;"));
        Stream.concat(blocks.stream(), page.html())
                .flatMap(block -> block.find(IMPORT))
                .forEach(line -> source.add(line, line.text()));
        source.add(first, "abstract class Fragments extends " + Given.class.getName() + " {");
        page.html().flatMap(html -> html.find(GIVEN)).forEach(given -> source.add(given, given.text()));
        for (Passage fragment : fragments) {
            String code = IMPORT.matcher(fragment.text()).replaceAll("");
            source.add(
                    fragment,
                    declaresTypesOrMethods(code)
                            ? code
                            : "void line" + fragment.line() + "() throws Exception { " + code + "}");
        }
        source.add(first, "}");
    }

    /** Each has a package of its own, because pages may declare classes of the same name. */
    private Source newSource(Passage origin) {
        Source source = new Source(sources.size());
        source.add(origin, "package snippet" + sources.size() + ";");
        sources.add(source);
        return source;
    }

    private boolean declaresTypesOrMethods(String code) throws IOException {
        Source trial = new Source(0);
        trial.add(new Passage("", 1, code), "class Trial { " + code + "}");
        DiagnosticCollector<JavaFileObject> errors = new DiagnosticCollector<>();
        ClassTree parsed = (ClassTree) task(List.of(trial), errors)
                .parse()
                .iterator()
                .next()
                .getTypeDecls()
                .get(0);
        return errors.getDiagnostics().isEmpty()
                && parsed.getMembers().stream()
                        .anyMatch(member -> member instanceof ClassTree || member instanceof MethodTree);
    }

    private List<String> compile() throws IOException {
        DiagnosticCollector<JavaFileObject> found = new DiagnosticCollector<>();
        task(sources, found).analyze();
        List<String> faults = new ArrayList<>();
        for (Diagnostic<? extends JavaFileObject> each : found.getDiagnostics()) {
            String message = each.getMessage(Locale.ROOT).replaceAll("\\s+", " ");
            if (each.getSource() instanceof Source source && each.getLineNumber() > 0) {
                faults.add(source.lines.get((int) each.getLineNumber() - 1).fault(message));
            } else if (each.getKind() == Diagnostic.Kind.ERROR) {
                faults.add(message);
            }
        }
        return faults;
    }

    private JavacTask task(List<Source> units, DiagnosticCollector<JavaFileObject> found) {
        return (JavacTask) compiler.getTask(null, files, found, OPTIONS, null, units);
    }

    /** A file for the compiler, each of whose lines knows where on a page it comes from. */
    private static final class Source extends SimpleJavaFileObject {
        private final List<Passage> lines = new ArrayList<>();

        Source(int number) {
            super(URI.create("page:///Snippet" + number + ".java"), Kind.SOURCE);
        }

        void add(Passage origin, String code) {
            int line = origin.line();
            for (String text : code.lines().toList()) {
                lines.add(new Passage(origin.file(), line++, text));
            }
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return String.join("\n", lines.stream().map(Passage::text).toList());
        }

        /** A program's public class may have any name. */
        @Override
        public boolean isNameCompatible(String simpleName, Kind kind) {
            return !simpleName.endsWith("-info");
        }
    }
}
