package io.mandate.cli.node;

import java.util.List;

/**
 * One setting as a source has it, before anything is known of its name.
 *
 * @param name the name of the flag, without its hyphens
 * @param value as it was typed; the items of a list have commas between them
 * @param origin where it was found, for messages
 */
record Setting(String name, String value, Source source, String origin) {
    /** Before a name, in any source but etcd's variables: the value counts only if no source has the name itself. */
    static final String DEFAULT = "default-";

    /** A later one takes precedence. */
    enum Source {
        ETCD_VARIABLE,
        FILE,
        MANDATE_VARIABLE,
        FLAG
    }

    /** What a setting takes. */
    enum Shape {
        SWITCH,
        NUMBER,
        TEXT,
        LIST
    }

    Setting with(String otherValue) {
        return new Setting(name, otherValue, source, origin);
    }

    boolean isDefault() {
        return name.startsWith(DEFAULT);
    }

    Setting named(String otherName) {
        return new Setting(otherName, value, source, origin);
    }

    /** The name of the setting that {@code name} gives a value or a default. */
    static String withoutDefault(String name) {
        return name.startsWith(DEFAULT) ? name.substring(DEFAULT.length()) : name;
    }

    /** The items of a list, without the spaces around them. */
    List<String> items() {
        return List.of(value.split(",", -1)).stream()
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }
}
