package io.mandate.server.memory;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The limit of direct memory, read from the JVM's options because neither the JDK nor Netty has an API for it. */
final class DirectMemory {
    private static final Pattern OPTION = Pattern.compile("-XX:MaxDirectMemorySize=(\\d+)([kmgtKMGT]?)");
    private static final List<String> UNITS = List.of("", "k", "m", "g", "t");

    /** {@link Long#MAX_VALUE} if no option sets it. */
    static final long BYTES_MAX = bytesMax(
            ManagementFactory.getRuntimeMXBean().getInputArguments(), Long.getLong("io.netty.maxDirectMemory", 0));

    private DirectMemory() {}

    /** @param nettyBytesMax Netty's own limit, which replaces the JVM's if it is positive */
    static long bytesMax(List<String> jvmOptions, long nettyBytesMax) {
        if (nettyBytesMax > 0) {
            return nettyBytesMax;
        }
        long bytes = 0;
        for (String option : jvmOptions) {
            Matcher size = OPTION.matcher(option);
            if (size.matches()) {
                bytes = Long.parseLong(size.group(1))
                        << (10 * UNITS.indexOf(size.group(2).toLowerCase(Locale.ROOT)));
            }
        }
        return bytes > 0 ? bytes : Long.MAX_VALUE;
    }
}
