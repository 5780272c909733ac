package io.mandate.cli.environment;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The AOT cache that the launcher has given to this JVM. */
public final class AotCache {
    /** What the user should do about a cache that is not used. */
    public static final String REMEDY =
            "run 'mandate prepare', as after each copy or move, unless ZGC, JMX or an agent rules the cache out";

    private static final Pattern OPTION = Pattern.compile("(?m)^-XX:AOTCache=.*/([^/\\n]+)$");

    private AotCache() {}

    /** Returns the cache's name if the JVM has rejected it, as it does if the jars have other times or paths. */
    public static Optional<String> unused() {
        Matcher given = OPTION.matcher(System.getProperty("mandate.sharedJvmOptions", ""));
        return given.find() ? Optional.of(given.group(1)).filter(name -> !isMapped(name)) : Optional.empty();
    }

    private static boolean isMapped(String name) {
        try {
            return Files.readString(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1)
                    .contains(name);
        } catch (IOException notLinux) {
            return System.getProperty("java.vm.info", "").contains("sharing");
        }
    }
}
