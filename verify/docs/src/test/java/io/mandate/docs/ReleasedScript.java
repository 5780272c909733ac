package io.mandate.docs;

import io.mandate.server.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Follows a tutorial of the release, or a script of the same form, with the jars that this build has just made. Unlike
 * {@link TutorialsTest} it runs no Maven and takes free ports, so it is quick and can run beside other tests.
 */
final class ReleasedScript {
    /** As in {@code // imports of README.md with archive()}, and then {@code // code of …}. */
    private static final Pattern PASTE = Pattern.compile("(?m)^ *// (imports|code) of (\\S+) with (.+)");

    /** The ports of a node, with its number in front or with the shell's parameter for that number. */
    private static final Pattern NODE_PORT = Pattern.compile("(?<=127\\.0\\.0\\.1:)(\\d|\\$\\{1})(2379|2380)");

    private static final String PRELUDE = """
            PATH="$JDK/bin:$PWD:$PATH"
            ln -s "$ROOT"/cli/target/mandate-*/mandate-*/mandate .
            mvn() {
                [[ $* == *compile* ]] || return 0
                javac -proc:none -parameters -cp "$JARS" -d target/classes src/main/java/*/*.java
                cp src/main/resources/* target/classes
            }
            """;

    private static final List<String> NODE_PORTS = List.of("12379", "12380", "22379", "22380", "32379", "32380");

    private final Map<String, Integer> ports = new HashMap<>();
    private final int h2Port = FreePorts.one();

    private ReleasedScript() throws IOException {
        for (String printed : NODE_PORTS) {
            ports.put(printed, FreePorts.one());
        }
    }

    /** Returns all that was printed. */
    static String run(String script, Path home, Map<String, String> variables) throws IOException {
        Path scratch = Files.createTempDirectory(home, "script");
        // The outbox starts wherever its jar is, and no program of the release has that.
        String jars = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(jar -> !jar.contains("library/outbox/") && !jar.contains("/mandate-outbox/"))
                .collect(Collectors.joining(File.pathSeparator));
        Map<String, String> environment = new HashMap<>(variables);
        environment.putAll(Map.of(
                "ROOT", Project.ROOT.toString(),
                "RELEASED", Project.ROOT.resolve(Released.FOLDER).toString(),
                "JARS", jars,
                "JDK", System.getProperty("java.home"),
                "JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1",
                "XDG_CACHE_HOME", home.resolve("cache").toString(),
                "TMPDIR", scratch.toString()));
        // On a busy machine, a new node can take longer than the default timeout of these commands.
        String page = withSnippets(Project.read(script))
                .replace("target/dependency/*", jars)
                .replaceAll("(?m)^mandate (status|put|get)\\b", "$0 --timeout 1m");
        ReleasedScript moved = new ReleasedScript();
        try (Terminal terminal = new Terminal(scratch, scratch, environment)) {
            terminal.type(PRELUDE + moved.arrayOfNodePorts());
            terminal.follow(moved.withFreePorts(page));
            return terminal.shown();
        }
    }

    private static String withSnippets(String page) {
        return PASTE.matcher(page).replaceAll(paste -> {
            boolean imports = paste.group(1).equals("imports");
            return Matcher.quoteReplacement(String.join(
                    "\n",
                    Released.snippet(paste.group(2), paste.group(3))
                            .lines()
                            .filter(line -> line.startsWith("import ") == imports)
                            .toList()));
        });
    }

    private String arrayOfNodePorts() {
        return NODE_PORTS.stream()
                .map(printed -> "ports[" + printed + "]=" + ports.get(printed))
                .collect(Collectors.joining("\n"));
    }

    /** Changes the commands and programs, but not the output that the page shows, in which any number matches. */
    private String withFreePorts(String page) {
        return Pattern.compile("(?s)```(?!text)\\w+\n.*?```")
                .matcher(page)
                .replaceAll(block -> Matcher.quoteReplacement(NODE_PORT
                        .matcher(block.group())
                        .replaceAll("\\${ports[$1$2]}")
                        .replace("mandate dev ", "mandate dev --port ${ports[12379]} --peer-port ${ports[12380]} ")
                        .replace("localhost:2379", "localhost:" + ports.get("12379"))
                        .replace("Server -tcp ", "Server -tcp -tcpPort " + h2Port + " ")
                        .replace("tcp://localhost/", "tcp://localhost:" + h2Port + "/")));
    }
}
