package io.mandate.cli.node;

import io.mandate.cli.node.Setting.Shape;
import io.mandate.text.TextFile;
import java.io.StringReader;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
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

/** The settings of a YAML file. It reads YAML's nodes and not its types, so that each value stays as it was typed. */
final class SettingsFile {
    static final int BYTES_MAX = 1 << 20;

    /** In the indentation or around the colon, where text that is copied from a web page has them. */
    private static final Pattern OTHER_BLANK = Pattern.compile("(?m)^ *(?:[\\w-]+:? *)?\u00A0");

    /** etcd's sections, and the prefix that their settings have as flags. */
    private static final Map<String, String> SECTIONS = Map.of(
            "client-transport-security", "",
            "peer-transport-security", "peer-",
            "socket-options", "socket-",
            "discovery-config", "");

    /** Settings of those sections whose flags have other names. */
    private static final Map<String, String> RENAMED = Map.of(
            "allowed-hostname", "client-cert-allowed-hostname",
            "crl-file", "client-crl-file",
            "peer-allowed-cn", "peer-cert-allowed-cn",
            "peer-allowed-hostname", "peer-cert-allowed-hostname");

    /** etcd's file has it in nanoseconds, and at least 100 ms. A smaller number means seconds, as elsewhere. */
    private static final String IN_NANOSECONDS = "watch-progress-notify-interval";

    private final Path file;
    private final TextFile content;
    private final SettingNames names;
    private final Findings findings;
    private final Yaml yaml = new Yaml(new SafeConstructor(new LoaderOptions()));
    private final Map<String, Integer> lines = new HashMap<>();
    private final List<Setting> settings = new ArrayList<>();

    private SettingsFile(Path file, SettingNames names, Findings findings) {
        this.file = file;
        this.content = TextFile.read(file, BYTES_MAX);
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
        String text = content.lenientText();
        Matcher blank = OTHER_BLANK.matcher(text);
        if (blank.find()) {
            long line = text.substring(0, blank.end()).lines().count();
            throw new IllegalArgumentException(file + ", line " + line
                    + ", has a no-break space, which YAML does not take for a blank: replace it");
        }
        for (Node document : yaml.composeAll(new StringReader(text))) {
            if (document instanceof MappingNode mapping) {
                mapping.getValue().forEach(this::readEntry);
            } else if (!document.getTag().equals(Tag.NULL)) {
                findings.fault("--config-file " + file + " must be a mapping of setting names to values, with a blank"
                        + " after each colon: see line " + lineOf(document));
            }
        }
        if (lines.isEmpty()) {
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
                add(RENAMED.getOrDefault(prefix + keyOf(inner), prefix + keyOf(inner)), inner);
            }
        } else if (!entry.getValueNode().getTag().equals(Tag.NULL)) {
            findings.fault("'" + key + "' in " + file + " is a section: indent its settings in the lines below it");
        }
    }

    private static String keyOf(NodeTuple entry) {
        return entry.getKeyNode() instanceof ScalarNode key ? key.getValue() : "?";
    }

    private static int lineOf(Node node) {
        return node.getStartMark().getLine() + 1;
    }

    private void add(String key, NodeTuple entry) {
        String name = SettingNames.canonical(key);
        int line = lineOf(entry.getKeyNode());
        String origin = "'" + keyOf(entry) + "' in " + file + ", line " + line;
        Optional<Shape> shape = names.shapeOf(name);
        Integer earlier = lines.put(key, line);
        if (shape.isEmpty()) {
            findings.fault(origin + ", is not a setting of Mandate" + names.hint(name, ""));
        } else if (earlier != null) {
            findings.fault(origin + ", is also set in line " + earlier + ": remove one of them");
        } else {
            try {
                valueOf(name, entry.getValueNode(), shape.get())
                        .ifPresent(value -> settings.add(new Setting(name, value, Setting.Source.FILE, origin)));
            } catch (IllegalArgumentException wrong) {
                findings.fault(origin + ", " + wrong.getMessage());
            }
        }
    }

    /** Empty if the line has no value, as most of etcd's sample file have none. */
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
        if (text.indexOf(TextFile.UNREADABLE) >= 0) {
            throw new IllegalArgumentException(
                    "cannot be read: " + content.unreadableIn(lineOf(node)).getMessage());
        }
        if (scalar.isPlain() && text.equals("~")) {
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

    /** Helm's templates print large whole numbers as {@code 8.589934592e+09}. */
    private static String withoutExponent(String number) {
        return number.matches("\\d(\\.\\d+)?e\\+\\d\\d")
                ? new BigDecimal(number).stripTrailingZeros().toPlainString()
                : number;
    }

    /** The release 1230f2af reads {@code name: 01} as 1, so its data are in another directory than the file names. */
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
