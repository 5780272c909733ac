package io.mandate.cli.node;

import io.mandate.cli.arguments.DurationConverter;
import io.mandate.cli.connect.SecurityOptions;
import io.mandate.cli.environment.Variables;
import io.mandate.cli.node.Setting.Source;
import io.mandate.election.spi.TermVariables;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The settings of the environment: {@code MANDATE_DATA_DIR} or {@code ETCD_DATA_DIR} for {@code --data-dir}. */
final class SettingVariables {
    /** Variables of the launcher and of the client commands, which are not settings of a node. */
    private static final Set<String> OTHERS = Set.of(
            "MANDATE_ENDPOINTS",
            "MANDATE_STORE",
            "MANDATE_RUN",
            "MANDATE_CONSOLE_TOKEN",
            "MANDATE_DRIVERS",
            "MANDATE_JAVA_OPTS",
            "MANDATE_DEFAULT_JAVA_OPTS",
            "MANDATE_DEBUG",
            "MANDATE_HELP",
            "MANDATE_VERSION");

    /**
     * Matches the variables that Kubernetes gives every pod for each service. They are no settings, although they have
     * the prefix of settings if a service is named "mandate" or "etcd".
     */
    private static final Pattern SERVICE_LINK = Pattern.compile(".*_(SERVICE_HOST|SERVICE_PORT(_.+)?|PORT(_\\d+_.+)?)");

    private SettingVariables() {}

    static List<Setting> read(Map<String, String> environment, SettingNames names, Findings findings) {
        List<Setting> settings = new ArrayList<>();
        Variables.misnamed(environment, "MANDATE_", "ETCD_").forEach(findings::fault);
        boolean inKubernetes = environment.containsKey("KUBERNETES_SERVICE_HOST");
        new TreeMap<>(environment).forEach((variable, value) -> {
            boolean isOwn = variable.startsWith("MANDATE_")
                    && !OTHERS.contains(variable)
                    && !variable.matches("MANDATE_(JDBC|CASSANDRA|MONGODB)_(USER|PASSWORD|PASSWORD_FILE)")
                    && !TermVariables.NAMES.contains(variable)
                    && !SecurityOptions.VARIABLES.contains(variable);
            if ((!isOwn && !variable.startsWith("ETCD_"))
                    || !variable.matches("\\w+")
                    || (inKubernetes && SERVICE_LINK.matcher(variable).matches())) {
                return;
            }
            String name = SettingNames.canonical(variable.substring(variable.indexOf('_') + 1)
                    .toLowerCase(Locale.ROOT)
                    .replace('_', '-'));
            String origin = "environment variable " + variable;
            if (names.shapeOf(name).isPresent() && (isOwn || !name.startsWith(Setting.DEFAULT))) {
                String text = Variables.withoutReturn(value);
                settings.add(new Setting(name, text, isOwn ? Source.MANDATE_VARIABLE : Source.ETCD_VARIABLE, origin));
                return;
            }
            String hint = names.hint(name, "");
            if (isOwn) {
                findings.fault(
                        origin + " is not a setting of Mandate" + hint + "; the settings are: " + names.listed());
            } else {
                // This is no fault, because images and scripts use etcd's prefix for their own variables.
                findings.ignored(origin, "it is not a setting of etcd" + hint, !hint.isEmpty());
            }
        });
        return settings;
    }

    /**
     * Drops the {@code ETCD_*} variables that probably belong to a wrapper script, such as {@code ETCD_SNAPSHOT_DIR},
     * which etcd ignores. If such a variable has the name of one of Mandate's own flags, it counts only if it makes
     * sense as that flag.
     */
    static void removeThoseOfScripts(Map<String, Setting> settings, Findings findings) {
        List<String> foreign = new ArrayList<>();
        if (!settings.containsKey("snapshot-dir") || !isDuration(settings.get("snapshot-schedule"))) {
            foreign.addAll(List.of("snapshot-dir", "snapshot-keep", "snapshot-schedule"));
        }
        if (!isDuration(settings.get("initial-cluster-wait"))) {
            foreign.add("initial-cluster-wait");
        }
        if (settings.containsKey("groups") && !settings.get("groups").value().matches("(?s).*\\d.*")) {
            foreign.add("groups");
        }
        for (String name : foreign) {
            Setting setting = settings.get(name);
            if (setting != null && setting.source() == Source.ETCD_VARIABLE) {
                settings.remove(name);
                findings.ignored(
                        setting.origin(),
                        "it is not a setting of etcd, and no complete one of Mandate (--" + name + ")",
                        true);
            }
        }
    }

    private static boolean isDuration(@Nullable Setting setting) {
        return setting != null && new Findings().attempt(() -> DurationConverter.parse(setting.value())) != null;
    }
}
