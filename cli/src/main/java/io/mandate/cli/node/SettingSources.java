package io.mandate.cli.node;

import io.mandate.cli.arguments.LiteralArguments;
import io.mandate.cli.arguments.Switches;
import io.mandate.cli.arguments.WrongValue;
import io.mandate.cli.exit.SettingException;
import io.mandate.cli.node.Setting.Shape;
import io.mandate.cli.node.Setting.Source;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * Merges a node's settings from flags, variables and files. Each name gets one value, by the precedence of
 * {@link Source}, before any value is converted.
 */
final class SettingSources {
    private static final Pattern FLAG = Pattern.compile("--[a-z][a-z-]*[a-z]");

    /**
     * The settings for which an empty value does not mean "unset". Falling back would start a new store, or admit the
     * origins of a file.
     */
    private static final Set<String> KEPT_IF_EMPTY = Set.of("data-dir", "name", "initial-cluster-token", "cors");

    private final CommandLine command;
    private final SettingNames names;
    private final Findings findings = new Findings();
    private final PackageDefaults defaults = new PackageDefaults(findings);
    private final Map<String, Setting> settings = new LinkedHashMap<>();
    private final List<Setting> unserved = new ArrayList<>();

    private SettingSources(CommandLine command) {
        this.command = command;
        this.names = new SettingNames(command.getCommandSpec());
    }

    /**
     * Sets the picocli options of {@code flags} from all sources. Errors in the configuration are added to the findings
     * instead of being thrown.
     *
     * @param above settings that replace the settings of all sources
     */
    static SettingSources into(
            Object flags, List<Setting> above, List<String> arguments, Map<String, String> environment) {
        SettingSources sources = new SettingSources(LiteralArguments.of(new CommandLine(flags)));
        sources.merge(above, arguments, environment);
        sources.convert();
        return sources;
    }

    Findings findings() {
        return findings;
    }

    private void merge(List<Setting> above, List<String> arguments, Map<String, String> environment) {
        List<Setting> all = new ArrayList<>(SettingVariables.read(environment, names, findings));
        PackageDefaults.removeEmptied(all);
        all.addAll(SettingArguments.read(arguments, names, findings));
        above.forEach(setting -> all.removeIf(other -> other.name().equals(setting.name())));
        all.addAll(above);
        all.removeIf(this::isUnset);
        all.sort(Comparator.comparing(Setting::source));
        all.addAll(defaults.readFiles(all, file -> SettingsFile.read(file, names, findings)));
        all.removeIf(this::isUnset);
        all.sort(Comparator.comparing(Setting::source));
        all.forEach(setting -> settings.merge(setting.name(), setting, this::later));
        defaults.fillIn(settings);
        SettingVariables.removeThoseOfScripts(settings, findings);
    }

    private boolean isUnset(Setting setting) {
        boolean isUnset = setting.value().isEmpty()
                && (setting.source() == Source.ETCD_VARIABLE || !KEPT_IF_EMPTY.contains(setting.name()));
        if (isUnset && setting.source() != Source.ETCD_VARIABLE) {
            findings.ignored(setting.origin(), "it is empty", setting.source() != Source.FILE);
        }
        return isUnset;
    }

    /**
     * Merges two settings of the same name. The values of a repeated list flag are concatenated. Otherwise the later
     * setting counts, as in etcd.
     */
    private Setting later(Setting earlier, Setting later) {
        if (earlier.source() == Source.FLAG
                && shapeOf(later) == Shape.LIST
                && names.flagOf(later.name()).isPresent()) {
            return later.with(earlier.value() + "," + later.value());
        }
        boolean isSurprising = earlier.source() == later.source() || earlier.source() == Source.ETCD_VARIABLE;
        if (isSurprising && !earlier.isDefault() && !earlier.value().equals(later.value())) {
            findings.ignored(earlier.origin(), "the later " + later.origin() + " takes precedence", true);
        }
        return later;
    }

    private Shape shapeOf(Setting setting) {
        return names.shapeOf(setting.name()).orElseThrow();
    }

    private void convert() {
        Map<String, String> values = new LinkedHashMap<>();
        for (Setting given : settings.values()) {
            normalized(given)
                    .ifPresent(setting -> names.flagOf(setting.name())
                            .ifPresentOrElse(flag -> values.put(flag, setting.value()), () -> unserved.add(setting)));
        }
        command.setAllowOptionsAsOptionParameters(true).setUnmatchedOptionsAllowedAsOptionParameters(true);
        // picocli stops at the first value that it cannot convert. Record that fault, and parse the rest again.
        while (true) {
            try {
                command.parseArgs(values.entrySet().stream()
                        .map(flag -> flag.getKey() + "=" + flag.getValue())
                        .toArray(String[]::new));
                return;
            } catch (ParameterException wrong) {
                String reason = WrongValue.reason(wrong).orElse(String.valueOf(wrong.getMessage()));
                if (!(wrong.getArgSpec() instanceof OptionSpec option) || values.remove(option.longestName()) == null) {
                    throw new SettingException(withOrigins(reason));
                }
                findings.fault(reason);
            }
        }
    }

    /** Adds each given flag of etcd that a node does not implement to the findings, as ignored or as refused. */
    void judgeUnserved(Predicate<EtcdFlag.Unless> holds) {
        unserved.forEach(setting -> EtcdFlag.named(setting.name()).orElseThrow().judge(setting, holds, findings));
    }

    private Optional<Setting> normalized(Setting setting) {
        if (EtcdFlag.isAlwaysIgnored(setting.name())) {
            return Optional.of(setting);
        }
        return switch (shapeOf(setting)) {
            case TEXT -> Optional.of(setting);
            case NUMBER -> Optional.of(setting.with(setting.value().strip()));
            case LIST ->
                setting.items().isEmpty() && !KEPT_IF_EMPTY.contains(setting.name())
                        ? Optional.empty()
                        : Optional.of(setting.with(String.join(",", setting.items())));
            case SWITCH ->
                Optional.ofNullable(findings.attempt(() -> Switches.isOn("--" + setting.name(), setting.value())))
                        .map(isOn -> setting.with(isOn.toString()));
        };
    }

    /** Appends to a message the variable or file that set each flag in it. Flags from the command line get no note. */
    String withOrigins(String message) {
        List<String> origins = originsOf(message);
        return origins.isEmpty() ? message : message + " (" + String.join(", ", origins) + ")";
    }

    /** Returns a note on the source of each flag that a text names, except for flags from the command line. */
    List<String> originsOf(String text) {
        return FLAG.matcher(text)
                .results()
                .map(flag -> flag.group().substring(2))
                .distinct()
                .flatMap(name -> Optional.ofNullable(settings.get(SettingNames.canonical(name))).stream())
                .filter(setting -> setting.source() != Source.FLAG || isOfPackage(setting.name()))
                .map(setting -> "--" + setting.name() + " is set by " + setting.origin())
                .toList();
    }

    boolean isOfPackage(String name) {
        return defaults.gave(name);
    }

    boolean has(String name) {
        return settings.containsKey(name);
    }
}
