package io.mandate.cli.node;

import io.mandate.cli.support.SecurityOptions;
import io.mandate.cli.support.SettingException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Settings from the environment and from a YAML file, with the names of the flags: {@code MANDATE_DATA_DIR} or
 * {@code data-dir}. The command line takes precedence over the environment, and the environment over the file. An
 * unknown name is an error in each of them.
 */
final class SettingSources implements IDefaultValueProvider {
    static final String PREFIX = "MANDATE_";

    /** Variables of the launcher and of the client commands, which are not settings of a node. */
    private static final Set<String> OTHER_VARIABLES = Set.of(
            "MANDATE_ENDPOINTS",
            "MANDATE_STORE",
            "MANDATE_DRIVERS",
            "MANDATE_JAVA_OPTS",
            "MANDATE_CONFIG_FILE",
            "MANDATE_DEBUG");

    /** Kubernetes gives every pod such variables for each service whose name begins with "mandate". */
    private static final Pattern SERVICE_LINK = Pattern.compile(".*_(SERVICE_HOST|SERVICE_PORT(_.+)?|PORT(_\\d+_.+)?)");

    private static final Pattern FLAG = Pattern.compile("--[a-z][a-z-]*[a-z]");

    private final Map<String, Setting> settings;

    /** A value, and where it was found. */
    private record Setting(String value, String origin) {}

    private SettingSources(Map<String, Setting> settings) {
        this.settings = settings;
    }

    /**
     * Adds to a message where the flags that it names were set.
     *
     * @param given whether the command line has this flag, which then takes precedence
     */
    String withOrigins(String message, Predicate<String> given) {
        Set<String> origins = new LinkedHashSet<>();
        FLAG.matcher(message).results().map(MatchResult::group).forEach(flag -> {
            Setting setting = settings.get(flag.substring(2));
            if (setting != null && !given.test(flag)) {
                origins.add(flag + " is set by " + setting.origin());
            }
        });
        return origins.isEmpty() ? message : message + " (" + String.join(", ", origins) + ")";
    }

    /**
     * Reads both sources for the options of {@code command}.
     *
     * @param file a YAML mapping of setting names to values, or null for none
     */
    static SettingSources read(CommandSpec command, Map<String, String> environment, @Nullable Path file) {
        Set<String> known = command.options().stream()
                .map(option -> option.longestName().substring(2))
                .collect(Collectors.toCollection(TreeSet::new));
        Map<String, Setting> settings = new LinkedHashMap<>();
        if (file != null) {
            readFile(file, known, settings);
        }
        environment.forEach((variable, value) -> {
            if (variable.startsWith(PREFIX)
                    && !OTHER_VARIABLES.contains(variable)
                    && !SecurityOptions.VARIABLES.contains(variable)) {
                String name = variable.substring(PREFIX.length())
                        .toLowerCase(Locale.ROOT)
                        .replace('_', '-');
                if (!environment.containsKey("KUBERNETES_SERVICE_HOST")
                        || !SERVICE_LINK.matcher(variable).matches()) {
                    requireKnown(name, "environment variable " + variable, known);
                }
                settings.put(name, new Setting(value, "environment variable " + variable));
            }
        });
        return new SettingSources(settings);
    }

    private static void readFile(Path file, Set<String> known, Map<String, Setting> settings) {
        Object content;
        try {
            content = new Yaml(new SafeConstructor(new LoaderOptions())).load(Files.readString(file));
        } catch (NoSuchFileException missing) {
            throw new SettingException("--config-file " + file + " cannot be read: there is no such file");
        } catch (IOException unreadable) {
            throw new SettingException("--config-file " + file + " cannot be read: " + unreadable);
        } catch (YAMLException malformed) {
            throw new SettingException("--config-file " + file + " is not YAML: " + malformed.getMessage());
        }
        if (content == null) {
            return;
        }
        if (!(content instanceof Map<?, ?> mapping)) {
            throw new SettingException("--config-file " + file + " must be a mapping of setting names to values");
        }
        mapping.forEach((key, value) -> {
            String name = String.valueOf(key);
            requireKnown(name, "setting '" + name + "' in " + file, known);
            if (value == null || value instanceof Map || (value instanceof List<?> list && list.contains(null))) {
                throw new SettingException(
                        "setting '" + name + "' in " + file + " is " + value + ": give it a value, or remove the line");
            }
            settings.put(
                    name,
                    new Setting(
                            value instanceof List<?> list
                                    ? list.stream().map(String::valueOf).collect(Collectors.joining(","))
                                    : String.valueOf(value),
                            "'" + name + "' in " + file));
        });
    }

    private static void requireKnown(String name, String where, Set<String> known) {
        if (!known.contains(name)) {
            throw new SettingException(
                    where + " is not a setting of Mandate; the settings are: " + String.join(", ", known));
        }
    }

    @Override
    public @Nullable String defaultValue(ArgSpec argument) {
        Setting setting = argument instanceof OptionSpec option
                ? settings.get(option.longestName().substring(2))
                : null;
        // In defaults picocli reads ${...} as a variable, and $$ as $.
        return setting == null ? null : setting.value().replace("$", "$$");
    }
}
