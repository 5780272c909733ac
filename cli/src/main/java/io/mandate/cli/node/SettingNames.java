package io.mandate.cli.node;

import io.mandate.cli.arguments.Spelling;
import io.mandate.cli.node.Setting.Shape;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The valid names of settings: those that a node implements ("serves"), and the other flags of etcd. */
final class SettingNames {
    private final Map<String, OptionSpec> served = new TreeMap<>();

    private final CommandSpec command;

    SettingNames(CommandSpec command) {
        this.command = command;
        command.options().stream()
                .filter(option -> !option.usageHelp() && !option.versionHelp())
                .forEach(option -> served.put(canonical(option.longestName().substring(2)), option));
    }

    /** Removes the prefix {@code experimental-} from a name, as etcd 3.6 has done for its experimental flags. */
    static String canonical(String name) {
        return name.replaceFirst("^experimental-", "");
    }

    /** Returns the node's flag for a setting, with its hyphens; empty if the node does not implement the setting. */
    Optional<String> flagOf(String name) {
        return Optional.ofNullable(served.get(Setting.withoutDefault(name))).map(OptionSpec::longestName);
    }

    /** The names of all flags that a node has, with commas between them. */
    String listed() {
        return String.join(
                ", ",
                command.options().stream()
                        .map(option -> option.longestName().substring(2))
                        .sorted()
                        .toList());
    }

    /** Returns the kind of value that a setting takes; empty if neither Mandate nor etcd has the setting. */
    Optional<Shape> shapeOf(String name) {
        OptionSpec option = served.get(Setting.withoutDefault(name));
        if (option == null) {
            return EtcdFlag.named(Setting.withoutDefault(name))
                    .map(flag -> flag.isSwitch() ? Shape.SWITCH : Shape.LIST);
        }
        if (option.isMultiValue()) {
            return Optional.of(Shape.LIST);
        }
        if (option.typeInfo().isBoolean()) {
            return Optional.of(Shape.SWITCH);
        }
        return Optional.of(List.of(long.class, Long.class).contains(option.type()) ? Shape.NUMBER : Shape.TEXT);
    }

    /** Whether a name equals or resembles that of a setting which a node implements or may refuse. */
    boolean isNearOneThatMatters(String name) {
        List<String> known = Stream.concat(
                        served.keySet().stream(), EtcdFlag.ALL.stream().map(EtcdFlag::name))
                .filter(other -> !EtcdFlag.isAlwaysIgnored(other))
                .toList();
        return !Spelling.hint(Setting.withoutDefault(name), known).isEmpty();
    }

    /**
     * Returns a suggestion for a misspelt name, such as {@code "; did you mean '--name'?"} for the prefix {@code "--"};
     * empty if no name is similar.
     */
    String hint(String name, String prefix) {
        return Spelling.hint(
                name,
                Stream.concat(served.keySet().stream(), EtcdFlag.ALL.stream().map(EtcdFlag::name))
                        .map(known -> prefix + known)
                        .toList());
    }
}
