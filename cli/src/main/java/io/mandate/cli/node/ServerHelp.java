package io.mandate.cli.node;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Lists the flags of {@code mandate server} by their subjects. */
final class ServerHelp {
    /** A flag belongs to the first subject whose expression it matches. */
    private static final List<Map.Entry<String, String>> SUBJECTS = List.of(
            Map.entry("This node", "name|data-dir|config-file|dry-run|from-snapshot|listen-.*|advertise-.*"),
            Map.entry("Its cluster", "initial-.*|groups|force-new-cluster|heartbeat-.*|election-.*"),
            Map.entry("Data and limits", "quota-.*|max-.*|auto-compaction-.*|snapshot-count|.*watch-.*"),
            Map.entry("TLS between members", "peer-.*"),
            Map.entry("TLS for clients", ".*cert.*|key-file|trusted-.*|client-.*|.*tls.*|cipher-.*"),
            Map.entry("Users and browsers", "auth-.*|bcrypt-.*|audit-.*|cors"),
            Map.entry("Scheduled backups", "snapshot-.*"),
            Map.entry("Log and help", ".*"));

    private ServerHelp() {}

    static void install(CommandSpec command) {
        command.usageMessage().sectionMap().put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, ServerHelp::render);
    }

    private static String render(Help help) {
        List<OptionSpec> rest = new ArrayList<>(help.commandSpec().options());
        StringBuilder text = new StringBuilder();
        for (Map.Entry<String, String> subject : SUBJECTS) {
            List<OptionSpec> own = rest.stream()
                    .filter(option -> option.longestName().substring(2).matches(subject.getValue()))
                    .toList();
            rest.removeAll(own);
            text.append(help.createHeading("%n" + subject.getKey() + ":%n"))
                    .append(help.optionListExcludingGroups(
                            own, help.createDefaultLayout(), null, help.parameterLabelRenderer()));
        }
        return text.toString();
    }
}
