package io.mandate.verify.api;

import io.mandate.cli.Main;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodNode;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Commands, flags, environment variables and exit codes. */
final class CommandLines {
    private static final Pattern VARIABLE = Pattern.compile("(MANDATE|AZURE|CONSUL)_[A-Z_]*[A-Z]|KUBECONFIG");
    private static final String ENVIRONMENT = "environment";
    private static final String SETTINGS = "the settings are: ";
    private static final String ACCEPTED = "flags with which a node starts";
    private static final String ANY_VALUE = "any value";
    private static final long EXIT_SECONDS_MAX = 120;

    /** A node derives the names of etcd's variables. It refuses these two, and so shows that it reads both forms. */
    private static final List<String> OF_ETCD = List.of("ETCD_PROXY", "ETCD_EXPERIMENTAL_HOST_WHITELIST");

    /** Hidden commands that only another command of the same build starts. */
    private static final List<String> PRIVATE =
            List.of("demo-candidate", "demo-member", "rehearse", "release-when-gone");

    private final Offers offers = new Offers();

    private CommandLines() {}

    static Offers of(Build build) throws Exception {
        CommandLines lines = new CommandLines();
        lines.addCommand("mandate", Main.commandLine().getCommandSpec());
        build.artifacts().stream()
                .filter(artifact -> artifact.id().matches("mandate-(cli|store-.*)"))
                .flatMap(artifact -> artifact.classes().stream())
                .forEach(type -> lines.addVariables(Build.withCode(type.name)));
        lines.addNamesOfEtcd(build);
        build.artifacts().forEach(artifact -> artifact.classes().forEach(lines::addExitCodes));
        lines.addSettingsOfNode();
        return lines.offers;
    }

    private void addCommand(String path, CommandSpec command) throws IllegalAccessException {
        offers.add(path, "command");
        for (OptionSpec option : command.options()) {
            for (String name : option.names()) {
                Stream.of(option.names())
                        .filter(other -> !other.equals(name))
                        .forEach(other -> offers.add(path, name, "same as " + other));
                offers.add(path, name, traits(option));
            }
            if (option.required() && option.group() == null) {
                offers.demand(path, "give " + option.longestName());
            }
            if (option.userObject() instanceof Field field) {
                addVariables(field.getDeclaringClass());
            }
        }
        for (PositionalParamSpec argument : command.positionalParameters()) {
            String name = "argument " + argument.index().min();
            offers.add(path, name, traits(argument));
            if (argument.arity().min() > 0) {
                offers.demand(path, "give " + name);
            }
        }
        for (var below : command.subcommands().entrySet()) {
            if (!PRIVATE.contains(below.getKey())) {
                addCommand(path + " " + below.getKey(), below.getValue().getCommandSpec());
            }
        }
    }

    private static List<String> traits(ArgSpec argument) {
        List<String> traits = new ArrayList<>();
        if (argument.arity().min() == 0) {
            traits.add("no value");
        }
        if (argument.arity().max() > 0) {
            Class<?> type = argument.auxiliaryTypes()[0];
            if (type.isEnum()) {
                Stream.of(type.getEnumConstants())
                        .forEach(word -> traits.add("takes " + word.toString().toLowerCase(Locale.ROOT)));
            } else {
                // The command's own classes may be renamed.
                traits.add("takes " + (type.getName().startsWith("io.mandate.") ? "a value" : type.getSimpleName()));
            }
        }
        if (argument.isMultiValue()) {
            traits.add("repeatable");
        }
        if (!argument.splitRegex().isEmpty()) {
            traits.add("split at " + argument.splitRegex());
        }
        Object standard = argument.defaultValue() == null ? argument.initialValue() : argument.defaultValue();
        if (argument.arity().max() > 0 && !argument.required() && isPlain(standard)) {
            String home = Pattern.quote(System.getProperty("user.home") + "/");
            traits.add("default \"" + String.valueOf(standard).replaceFirst("^" + home, "~/") + "\"");
        }
        return traits;
    }

    private static boolean isPlain(@Nullable Object value) {
        return value instanceof String || value instanceof Number || value instanceof Duration || value instanceof Enum;
    }

    /** A class of options may derive the names of its variables, and then lists them in a constant. */
    private void addVariables(Class<?> options) throws IllegalAccessException {
        for (Field constant : options.getDeclaredFields()) {
            if (Modifier.isStatic(constant.getModifiers())
                    && constant.trySetAccessible()
                    && constant.get(null) instanceof Collection<?> texts) {
                texts.forEach(this::addIfVariable);
            }
        }
    }

    /** The names that the code uses. Texts that only mention a variable do not count. */
    private void addVariables(ClassNode type) {
        for (MethodNode method : type.methods) {
            for (AbstractInsnNode instruction : method.instructions) {
                if (instruction instanceof LdcInsnNode constant) {
                    addIfVariable(constant.cst);
                }
            }
        }
    }

    private void addIfVariable(Object constant) {
        if (constant instanceof String text && VARIABLE.matcher(text).matches()) {
            offers.add(ENVIRONMENT, text);
        }
    }

    /**
     * The names of etcd and etcdctl are not in picocli's model, so they are read from two tables of the command. A flag
     * that a node ignores today may be served later, so both kinds have the same description.
     */
    private void addNamesOfEtcd(Build build) throws ReflectiveOperationException {
        CommandLine server = Main.commandLine().getSubcommands().get("server");
        for (OptionSpec served : Objects.requireNonNull(server).getCommandSpec().options()) {
            offers.add(ACCEPTED, served.longestName().replace("--experimental-", "--"), ANY_VALUE);
        }
        for (Object flag : table(build, "EtcdFlag", "ALL")) {
            String name = "--" + Build.field(flag.getClass(), "name").get(flag);
            String harmless = (String) Build.field(flag.getClass(), "harmless").get(flag);
            if (!harmless.isEmpty()) {
                offers.add(ACCEPTED, name, "any text".matches(harmless) ? List.of(ANY_VALUE) : List.of());
            }
        }
        table(build, "EtcdctlVariables", "SERVED").forEach(name -> offers.add(ENVIRONMENT, "ETCDCTL_" + name));
    }

    private static Collection<?> table(Build build, String simpleName, String constant)
            throws ReflectiveOperationException {
        return (Collection<?>)
                build.constant("mandate-cli", simpleName, constant).orElse(List.of());
    }

    private void addExitCodes(ClassNode type) {
        if (type.name.endsWith("/ExitCode")) {
            type.fields.forEach(code -> offers.add("exit codes", code.name, "= " + code.value));
        }
    }

    /** A node refuses to start with a variable that it does not know, and lists those that it knows. */
    private void addSettingsOfNode() throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        // The node would refuse this URL too, so it listens nowhere even if it overlooks the variable.
        ProcessBuilder builder = new ProcessBuilder(
                        java, "-XX:TieredStopAtLevel=1", Main.class.getName(), "server", "--listen-client-urls=none:x")
                .redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.matches("(MANDATE|ETCD)_.*"));
        OF_ETCD.forEach(variable -> builder.environment().put(variable, "on"));
        builder.environment().put("MANDATE_NO_SUCH_SETTING", "1");
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        Process node = builder.start();
        try {
            if (!node.waitFor(EXIT_SECONDS_MAX, TimeUnit.SECONDS)) {
                throw new IllegalStateException("'mandate server' did not refuse an unknown variable");
            }
            String output = new String(node.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            String refusal = output.lines()
                    .filter(line -> line.contains(SETTINGS))
                    .findAny()
                    .orElseThrow(() -> new IllegalStateException("'mandate server' listed no settings: " + output));
            for (String setting : refusal.substring(refusal.indexOf(SETTINGS) + SETTINGS.length())
                    .replaceFirst(";.*", "")
                    .split(", ", -1)) {
                String variable = "MANDATE_" + setting.toUpperCase(Locale.ROOT).replace('-', '_');
                offers.add(ENVIRONMENT + " of mandate server", variable);
                // A node derives these names, so its code need not contain them.
                offers.add(ENVIRONMENT, variable);
            }
            OF_ETCD.stream()
                    .filter(variable -> output.contains(variable + " is refused"))
                    .forEach(variable -> offers.add(ENVIRONMENT + " of mandate server", variable, "is read"));
        } finally {
            node.destroyForcibly();
        }
    }
}
