package io.mandate.docs;

import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.ConditionalExpressionTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import io.mandate.docs.Source.Node;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the events that Java sources log as warnings or errors. An event's name is the first word of the message, which
 * is traced back through constants, local variables and parameters to a string literal. A call that cannot be traced is
 * reported as a fault, so that no event is overlooked.
 */
final class LoggedEvents {
    enum Level {
        WARN,
        ERROR
    }

    private static final Pattern EVENT = Pattern.compile("[a-z0-9]+(-[a-z0-9]+)+");

    /** SLF4J's fluent API, and the other logging APIs on the library's class path. */
    private static final List<String> UNSUPPORTED = List.of(
            "atWarn(",
            "atError(",
            "atLevel(",
            "LoggingEventBuilder",
            "System.getLogger",
            ".logging.Level",
            "commons.logging",
            "jboss.logging",
            "log4j",
            "LogAccessor");

    /** Reactor's types have a method {@code error}, too. */
    private static final Set<String> NO_LOGGERS = Set.of("Flux", "Mono");

    private static final String UNKNOWN = "?";

    private final List<Source> sources;
    private final Map<String, Set<Level>> levels = new TreeMap<>();
    private final List<String> faults = new ArrayList<>();

    LoggedEvents(List<Source> sources) {
        this.sources = sources;
        for (Source source : sources) {
            UNSUPPORTED.stream()
                    .filter(source::contains)
                    .forEach(api -> faults.add(source.text().file() + ": use SLF4J's warn or error, not " + api));
            for (Level level : Level.values()) {
                String method = level.name().toLowerCase(Locale.ROOT);
                if (source.contains("." + method + "(") || source.contains("::" + method)) {
                    source.nodes().filter(node -> refersTo(node.tree(), method)).forEach(node -> add(node, level));
                }
            }
        }
    }

    /** The levels of each event, by its name. */
    Map<String, Set<Level>> levels() {
        return levels;
    }

    List<String> faults() {
        return faults;
    }

    private static boolean refersTo(Tree tree, String method) {
        if (tree instanceof MemberReferenceTree reference) {
            return reference.getName().contentEquals(method);
        }
        return tree instanceof MethodInvocationTree call
                && !call.getArguments().isEmpty()
                && call.getMethodSelect() instanceof MemberSelectTree called
                && called.getIdentifier().contentEquals(method)
                && !NO_LOGGERS.contains(called.getExpression().toString());
    }

    private void add(Node use, Level level) {
        Stream<Node> calls = use.tree() instanceof MemberReferenceTree ? callsThrough(use) : Stream.of(use);
        for (String name : orUnknown(calls.flatMap(this::eventsOf)).toList()) {
            if (EVENT.matcher(name).matches()) {
                levels.computeIfAbsent(name, first -> EnumSet.noneOf(Level.class))
                        .add(level);
            } else {
                faults.add(use.fault("begin the message with an event's name, in a literal or a constant"));
            }
        }
    }

    /** For {@code report(LOG::warn)}, returns the calls that {@code report} makes on that parameter. */
    private static Stream<Node> callsThrough(Node reference) {
        Node call = reference.parent();
        int index = call.arguments().indexOf(reference.tree());
        return call.source()
                .nodes()
                .filter(method -> index >= 0 && call.calls(method))
                .flatMap(method -> {
                    String receiver = ((MethodTree) method.tree())
                                    .getParameters()
                                    .get(index)
                                    .getName() + ".";
                    return method.descendants()
                            .filter(node -> !node.arguments().isEmpty()
                                    && node.tree().toString().startsWith(receiver));
                });
    }

    private Stream<String> eventsOf(Node call) {
        return firstWords(call.argument(0))
                .flatMap(word -> word.equals("{}") ? firstWords(call.argument(1)) : Stream.of(word));
    }

    /** Returns each word with which the value of an expression or a variable can begin. */
    private Stream<String> firstWords(Node node) {
        Tree tree = node.tree();
        if (tree instanceof LiteralTree literal) {
            return Stream.of(String.valueOf(literal.getValue()).split("[ :]", 2)[0]);
        }
        return orUnknown(origins(node).flatMap(this::firstWords));
    }

    /** Goes one step back, to where the beginning of a value comes from. */
    private Stream<Node> origins(Node node) {
        return switch (node.tree()) {
            case BinaryTree concatenation -> Stream.of(node.child(concatenation.getLeftOperand()));
            case ConditionalExpressionTree choice ->
                Stream.of(choice.getTrueExpression(), choice.getFalseExpression())
                        .map(node::child);
            case IdentifierTree name -> node.declarationsOf(name.getName());
            case MemberSelectTree constant ->
                sources.stream()
                        .filter(source -> source.className()
                                .equals(constant.getExpression().toString()))
                        .flatMap(Source::nodes)
                        .filter(field -> field.declares(constant.getIdentifier()));
            case VariableTree variable ->
                variable.getInitializer() == null
                        ? argumentsFor(node)
                        : Stream.of(node.child(variable.getInitializer()));
            default -> Stream.empty();
        };
    }

    /** Returns what callers pass for a parameter. Only files that name the parameter's class are searched. */
    private Stream<Node> argumentsFor(Node parameter) {
        if (!(parameter.parent().tree() instanceof MethodTree method)) {
            return Stream.empty();
        }
        return sources.stream()
                .filter(source -> source.contains(parameter.source().className()))
                .flatMap(Source::nodes)
                .filter(call -> call.calls(parameter.parent()))
                .map(call -> call.argument(method.getParameters().indexOf(parameter.tree())));
    }

    private static Stream<String> orUnknown(Stream<String> words) {
        List<String> found = words.toList();
        return found.isEmpty() ? Stream.of(UNKNOWN) : found.stream();
    }
}
