package io.mandate.store.etcd.internal;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Explains a failure by jars of Netty that are from different release lines, which do not work together. */
public final class MixedNetty {
    private static final String VERSION = ".version";

    private MixedNetty() {}

    /** Returns the versions and the remedy, or empty if the class loader has Netty of one line. */
    public static Optional<String> in(ClassLoader loader) {
        Properties jars = new Properties();
        try {
            for (URL file : Collections.list(loader.getResources("META-INF/io.netty.versions.properties"))) {
                try (InputStream in = file.openStream()) {
                    jars.load(in);
                }
            }
        } catch (IOException unreadable) {
            return Optional.empty();
        }
        Map<String, List<String>> byVersion = jars.stringPropertyNames().stream()
                .filter(key -> key.endsWith(VERSION) && !key.contains("tcnative"))
                .sorted()
                .collect(Collectors.groupingBy(
                        jars::getProperty,
                        TreeMap::new,
                        Collectors.mapping(key -> key.replace(VERSION, ""), Collectors.toList())));
        long lines = byVersion.keySet().stream()
                .map(version -> version.replaceFirst("^(\\d+\\.\\d+).*", "$1"))
                .distinct()
                .count();
        return lines < 2
                ? Optional.empty()
                : Optional.of("this application mixes versions of Netty, " + byVersion
                        + ": import the newest of them as io.netty:netty-bom");
    }
}
