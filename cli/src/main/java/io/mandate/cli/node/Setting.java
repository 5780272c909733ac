package io.mandate.cli.node;

import java.util.List;

/**
 * One setting as it was read from a source, before its name or value is validated.
 *
 * @param name the name of the flag, without its hyphens
 * @param value as it was typed; the items of a list have commas between them
 * @param origin where it was found, for messages
 */
record Setting(String name, String value, Source source, String origin) {
    /**
     * The prefix that makes a setting a default, which applies only if no source sets the name without the prefix. It
     * works in every source except etcd's variables.
     */
    static final String DEFAULT = "default-";

    /** The sources of settings, in ascending precedence. */
    enum Source {
        ETCD_VARIABLE,
        FILE,
        MANDATE_VARIABLE,
        FLAG
    }

    /** The kind of value that a setting takes. */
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

    /** Returns the name without the prefix {@link #DEFAULT}. */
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
