package io.mandate.cli.node;

import io.mandate.cli.node.Setting.Source;
import io.mandate.server.cluster.InitialCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Handles the settings whose names begin with {@code default-}. A package (a container image, a systemd unit or a
 * manifest) gives its values in this form. They rank below all settings of the user, whichever source each comes from.
 */
final class PackageDefaults {
    private final Findings findings;
    private final Set<String> filled = new HashSet<>();

    /** Whether the package's configuration file exists, and the user has named a different file. */
    private boolean hasTwoFiles;

    PackageDefaults(Findings findings) {
        this.findings = findings;
    }

    /**
     * Removes each default whose setting the user has given as an empty Mandate variable. Emptying a variable is the
     * only way to unset a variable of an image.
     */
    static void removeEmptied(List<Setting> variables) {
        List<String> emptied = variables.stream()
                .filter(variable -> variable.source() == Source.MANDATE_VARIABLE
                        && variable.value().isEmpty())
                .map(variable -> Setting.DEFAULT + variable.name())
                .toList();
        variables.removeIf(variable -> emptied.contains(variable.name()));
    }

    /**
     * Reads the configuration files that the other settings name. If the user names a file of their own, the package's
     * file still supplies defaults, because it may be the only source that says where the data are, or that clients
     * need a certificate.
     *
     * @param others the settings from flags and variables, in ascending precedence
     */
    List<Setting> readFiles(List<Setting> others, Function<Path, List<Setting>> reader) {
        Optional<Path> ofPackage = lastFile(others, Setting.DEFAULT + "config-file");
        Optional<Path> file = lastFile(others, "config-file").or(() -> ofPackage);
        List<Setting> read = new ArrayList<>();
        hasTwoFiles = ofPackage.filter(Files::exists).isPresent() && !isSame(ofPackage.get(), file.orElseThrow());
        if (hasTwoFiles) {
            List<Setting> lower = reader.apply(ofPackage.orElseThrow());
            lower.stream().filter(Setting::isDefault).forEach(read::add);
            lower.stream()
                    .filter(setting -> !setting.isDefault())
                    .forEach(setting -> read.add(setting.named(Setting.DEFAULT + setting.name())));
        }
        file.map(reader).ifPresent(read::addAll);
        return read;
    }

    private static Optional<Path> lastFile(List<Setting> settings, String name) {
        return settings.stream()
                .filter(setting -> setting.name().equals(name))
                .reduce((earlier, later) -> later)
                .map(setting -> Path.of(setting.value()));
    }

    /** Renames each {@code default-NAME} to {@code NAME}, or drops it if the user has set {@code NAME}. */
    void fillIn(Map<String, Setting> settings) {
        for (Setting fallback :
                settings.values().stream().filter(Setting::isDefault).toList()) {
            settings.remove(fallback.name());
            String name = Setting.withoutDefault(fallback.name());
            Setting given = settings.putIfAbsent(name, fallback.named(name));
            if (given == null) {
                filled.add(name);
            } else if (name.equals("data-dir")) {
                requireNoDataLeft(given, fallback);
            }
        }
    }

    /** Whether a setting has its value from the package. */
    boolean gave(String name) {
        return filled.contains(name);
    }

    /**
     * Reports a node's data in the package's default directory if the user names another directory. The packages of
     * release 0.0.3 rank their directory above etcd's variable, and the image also above a file. A node that was
     * configured by those sources therefore has its data in the package's directory, and only the operator knows which
     * store counts. That is a fault, until the operator chooses by a flag or by Mandate's variable.
     */
    private void requireNoDataLeft(Setting given, Setting fallback) {
        boolean wasOutranked = given.source() == Source.ETCD_VARIABLE
                || (given.source() == Source.FILE && (fallback.source() != Source.FILE || hasTwoFiles));
        Path wanted = Path.of(given.value());
        Path used = Path.of(fallback.value());
        if (isSame(wanted, used) || !InitialCluster.hasBegunIn(used)) {
            return;
        }
        if (!wasOutranked) {
            findings.ignored(
                    fallback.origin(), used + " has a node's data, but " + given.origin() + " names " + wanted, true);
        } else {
            findings.fault(given.origin() + " names the data directory " + wanted + ", but the package's directory "
                    + used + " has a node's data, which would be left behind. To go on with those, set"
                    + " MANDATE_DATA_DIR=" + used + ", or move them to an empty " + wanted + ". To serve what "
                    + wanted + " has" + (InitialCluster.hasBegunIn(wanted) ? "" : ", which is no store of Mandate")
                    + ", set MANDATE_DATA_DIR=" + wanted + ", or move " + used + " away");
        }
    }

    private static boolean isSame(Path one, Path other) {
        try {
            return Files.isSameFile(one, other);
        } catch (IOException missing) {
            return false;
        }
    }
}
