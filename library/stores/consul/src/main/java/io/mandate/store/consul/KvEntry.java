package io.mandate.store.consul;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A key with its value, as Consul answers it.
 *
 * @param value empty in the answer to a write
 * @param modifyIndex of the last write in the log of the servers: no other write of any key has the same
 */
record KvEntry(String key, String value, String modifyIndex) {
    /**
     * Entries have no objects in them. Their values are in Base64, and the keys of records need no escapes, so a brace
     * or a quote is never part of a text.
     */
    private static final Pattern OBJECT = Pattern.compile("\\{[^{}]*+}");

    private static final Pattern KEY = Pattern.compile("\"Key\":\\s*+\"([^\"]*+)\"");
    private static final Pattern VALUE = Pattern.compile("\"Value\":\\s*+\"([^\"]*+)\"");
    private static final Pattern MODIFY_INDEX = Pattern.compile("\"ModifyIndex\":\\s*+([0-9]++)");

    /** The entries in the answer to a transaction that was carried out. */
    static List<KvEntry> parse(String json) {
        return OBJECT.matcher(json)
                .results()
                .map(object -> of(object.group()))
                .filter(entry -> !entry.key.isEmpty())
                .toList();
    }

    private static KvEntry of(String object) {
        String value = find(VALUE, object);
        return new KvEntry(
                find(KEY, object),
                new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8),
                find(MODIFY_INDEX, object));
    }

    private static String find(Pattern member, String object) {
        Matcher found = member.matcher(object);
        return found.find() ? found.group(1) : "";
    }
}
