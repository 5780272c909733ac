package io.mandate.cli.node;

import io.mandate.cli.node.Setting.Shape;
import io.mandate.text.TextFile;
import java.io.StringReader;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Reads the settings of a YAML file. It works on YAML's syntax nodes, without YAML's type conversions, so that each
 * value stays as it was typed.
 */
final class SettingsFile {
    static final int BYTES_MAX = 1 << 20;

    /**
     * How deeply an unknown section is searched. A limit is needed, because an alias can make a section contain itself.
     */
    private static final int LEVELS_MAX = 3;

    /** Matches a no-break space in the indentation or around the colon, where text copied from a web page has them. */
    private static final Pattern OTHER_SPACE = Pattern.compile("(?m)^ *(?:[\\w-]+:? *)?\u00A0");

    /** etcd's sections, and the prefix that their settings have as flags. */
    private static final Map<String, String> SECTIONS = Map.of(
            "client-transport-security", "",
            "peer-transport-security", "peer-",
            "socket-options", "socket-",
            "discovery-config", "discovery-");

    /** Settings of those sections whose flags have other names. */
    private static final Map<String, String> RENAMED = Map.of(
            "allowed-hostname", "client-cert-allowed-hostname",
            "allowed-cn", "client-cert-allowed-cn",
            "crl-file", "client-crl-file",
            "peer-allowed-cn", "peer-cert-allowed-cn",
            "peer-allowed-hostname", "peer-cert-allowed-hostname");

    /**
     * The setting that etcd's file gives in nanoseconds, with a minimum of 100 ms. A smaller number is read as seconds,
     * as in other durations.
     */
    private static final String IN_NANOSECONDS = "watch-progress-notify-interval";

    /**
     * Matches the words which suggest that an unknown key was meant to protect the node, or to say where its data are.
     */
    private static final Pattern WEIGHTY =
            Pattern.compile("cert|key|tls|ssl|auth|crl|secur|allow|trust|(^|-)ca(-|$)|^data|^storage");

    /**
     * The settings for which a bare tilde is refused. It is YAML's null, but may have been meant as the home directory.
     */
    private static final List<String> DIRECTORIES = List.of("data-dir", "default-data-dir", "snapshot-dir");

    private final Path file;
    private final SettingNames names;
    private final Findings findings;
    private final Yaml yaml = new Yaml(new SafeConstructor(new LoaderOptions()));
    private final Map<String, NodeTuple> entries = new LinkedHashMap<>();
    private final List<Setting> settings = new ArrayList<>();

    private SettingsFile(Path file, SettingNames names, Findings findings) {
        this.file = file;
        this.names = names;
        this.findings = findings;
    }

    static List<Setting> read(Path file, SettingNames names, Findings findings) {
        try {
            return new SettingsFile(file, names, findings).read();
        } catch (YAMLException malformed) {
            findings.fault("--config-file " + file + " is not YAML: " + malformed.getMessage());
        } catch (IllegalArgumentException unreadable) {
            findings.fault("--config-file " + unreadable.getMessage());
        }
        return List.of();
    }

    private List<Setting> read() {
        String text = TextFile.read(file, BYTES_MAX);
        Matcher blank = OTHER_SPACE.matcher(text);
        if (blank.find()) {
            long line = text.substring(0, blank.end()).lines().count();
            throw new IllegalArgumentException(file + ", line " + line
                    + ", has a no-break space, which YAML does not take for a space: replace it");
        }
        for (Node document : yaml.composeAll(new StringReader(text))) {
            if (document instanceof MappingNode mapping) {
                mapping.getValue().forEach(this::readEntry);
            } else if (!document.getTag().equals(Tag.NULL)) {
                findings.fault("--config-file " + file + " must be a mapping of setting names to values, with a space"
                        + " after each colon: see line " + lineOf(document));
            }
        }
        entries.forEach((key, entry) -> {
            if (names.shapeOf(SettingNames.canonical(key)).isEmpty()) {
                judgeUnknown(key, entry);
            }
        });
        if (entries.isEmpty()) {
            findings.ignored("--config-file " + file, "it has no settings", true);
        }
        return settings;
    }

    private void readEntry(NodeTuple entry) {
        String key = keyOf(entry);
        String prefix = SECTIONS.get(key);
        if (prefix == null) {
            add(key, entry);
        } else if (entry.getValueNode() instanceof MappingNode section) {
            for (NodeTuple inner : section.getValue()) {
                String flag = keyOf(inner).startsWith(prefix) ? keyOf(inner) : prefix + keyOf(inner);
                add(RENAMED.getOrDefault(flag, flag), inner);
            }
        } else if (!entry.getValueNode().getTag().equals(Tag.NULL)) {
            findings.fault("'" + key + "' in " + file + " is a section: indent its settings in the lines below it");
        }
    }

    private static String keyOf(NodeTuple entry) {
        return entry.getKeyNode() instanceof ScalarNode key ? key.getValue().toLowerCase(Locale.ROOT) : "?";
    }

    private static int lineOf(Node node) {
        return node.getStartMark().getLine() + 1;
    }

    private String originOf(NodeTuple entry) {
        return "'" + keyOf(entry) + "' in " + file + ", line " + lineOf(entry.getKeyNode());
    }

    private void add(String key, NodeTuple entry) {
        String name = SettingNames.canonical(key);
        String origin = originOf(entry);
        Optional<Shape> shape = names.shapeOf(name);
        NodeTuple earlier = entries.put(key, entry);
        if (shape.isEmpty()) {
            return;
        }
        if (EtcdFlag.isAlwaysIgnored(name)) {
            if (!entry.getValueNode().getTag().equals(Tag.NULL)) {
                settings.add(new Setting(name, "any value", Setting.Source.FILE, origin));
            }
            return;
        }
        try {
            Optional<String> value = valueOf(name, entry.getValueNode(), shape.get());
            if (earlier != null && !value.equals(valueOf(name, earlier.getValueNode(), shape.get()))) {
                throw new IllegalArgumentException(
                        "is also set in line " + lineOf(earlier.getKeyNode()) + ": remove one of them");
            }
            value.ifPresent(text -> settings.add(new Setting(name, text, Setting.Source.FILE, origin)));
        } catch (IllegalArgumentException wrong) {
            findings.fault(origin + ", " + wrong.getMessage());
        }
    }

    /**
     * Refuses an unknown key if it may be a misspelt or misplaced setting that matters, and otherwise notes it as
     * ignored. etcd ignores every unknown key.
     */
    private void judgeUnknown(String key, NodeTuple entry) {
        String name = SettingNames.canonical(key);
        Node value = entry.getValueNode();
        boolean isEmpty = value instanceof ScalarNode text && text.getValue().isEmpty();
        // Tolerate etcd 3.3's ca-file if its replacement, trusted-ca-file, is set too, as it is in many guides.
        boolean isReplaced = name.matches("(peer-)?ca-file")
                && settings.stream()
                        .anyMatch(setting -> setting.name().equals(name.replace("ca-", "trusted-ca-"))
                                && !setting.value().isEmpty());
        if (!isEmpty && !isReplaced && (mayMatter(name) || hasKeyThatMayMatter(value, LEVELS_MAX))) {
            findings.fault(originOf(entry) + ", is not a setting of Mandate" + names.hint(name, "")
                    + "; it may be one that is misspelt or misplaced, so correct or remove it");
        } else {
            findings.ignored(
                    originOf(entry), "it is a setting of neither etcd nor Mandate" + names.hint(name, ""), true);
        }
    }

    private boolean mayMatter(String key) {
        String name = key.replace('_', '-').replaceFirst("^(etcd|mandate)-", "");
        return !EtcdFlag.isAlwaysIgnored(name) && (WEIGHTY.matcher(name).find() || names.isNearOneThatMatters(name));
    }

    private boolean hasKeyThatMayMatter(Node node, int levels) {
        return node instanceof MappingNode section
                && (levels == 0
                        || section.getValue().stream()
                                .anyMatch(inner -> mayMatter(keyOf(inner))
                                        || hasKeyThatMayMatter(inner.getValueNode(), levels - 1)));
    }

    /**
     * Returns the value of a setting as text; empty if the line has no value, like most lines of etcd's sample file.
     */
    private Optional<String> valueOf(String name, Node node, Shape shape) {
        if (node instanceof SequenceNode list) {
            if (shape != Shape.LIST && list.getValue().size() != 1) {
                throw new IllegalArgumentException("is a list: give it one value");
            }
            return Optional.of(String.join(
                    ",",
                    list.getValue().stream()
                            .map(item -> textOf(name, item, shape).orElseThrow(SettingsFile::noValue))
                            .toList()));
        }
        return textOf(name, node, shape);
    }

    private static IllegalArgumentException noValue() {
        return new IllegalArgumentException("is neither text nor a list of texts: give it a value, or remove the line");
    }

    private Optional<String> textOf(String name, Node node, Shape shape) {
        if (!(node instanceof ScalarNode scalar)) {
            throw noValue();
        }
        String text = scalar.getValue().replaceFirst("\n+$", "");
        if (scalar.isPlain() && text.equals("~") && DIRECTORIES.contains(name)) {
            throw new IllegalArgumentException(
                    "is ~, which YAML reads as nothing: give it a value, or remove the line");
        }
        if (scalar.getTag().equals(Tag.NULL)) {
            return Optional.empty();
        }
        boolean isFolded = scalar.isPlain() && node.getEndMark().getLine() + 1 > lineOf(node);
        if (shape != Shape.LIST && (isFolded || text.contains("\n"))) {
            throw new IllegalArgumentException("goes on in the next line: remove the indentation of that line");
        }
        if (scalar.isPlain() && !scalar.getTag().equals(Tag.STR)) {
            requireNoDataUnderRetypedName(name, text);
            if (shape == Shape.NUMBER || name.equals(IN_NANOSECONDS)) {
                text = withoutExponent(text);
            }
            if (name.equals(IN_NANOSECONDS) && text.matches("\\d{9,}")) {
                return Optional.of(text + "ns");
            }
            if (shape == Shape.NUMBER && text.matches("0x\\p{XDigit}+|[1-9][\\d_]*")) {
                return Optional.of(String.valueOf(yaml.<Object>load(text)));
            }
        }
        return Optional.of(text);
    }

    /** Expands a number with an exponent, because Helm's templates print large integers as {@code 8.589934592e+09}. */
    private static String withoutExponent(String number) {
        return number.matches("\\d(\\.\\d+)?e\\+\\d\\d")
                ? new BigDecimal(number).stripTrailingZeros().toPlainString()
                : number;
    }

    /**
     * Refuses a name or data directory that YAML's type conversion would change, if the converted directory exists.
     * Release 0.0.2 reads {@code name: 01} as 1, so its data are in another directory than the file names.
     */
    private void requireNoDataUnderRetypedName(String name, String text) {
        if (name.equals("data-dir") || name.equals("name")) {
            String retyped = String.valueOf(yaml.<Object>load(text));
            Path directory = Path.of(name.equals("name") ? retyped + ".mandate" : retyped);
            if (!retyped.equals(text) && Files.isDirectory(directory)) {
                throw new IllegalArgumentException("is " + text + ", which an earlier release has read as '" + retyped
                        + "', and the directory '" + directory + "' exists: write in quotes which of them you mean");
            }
        }
    }
}
