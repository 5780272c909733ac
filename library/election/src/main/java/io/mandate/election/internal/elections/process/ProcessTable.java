package io.mandate.election.internal.elections.process;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;

/**
 * Reads Linux's {@code /proc} (see proc(5)) to find out whether a process has certainly ended. A process is identified
 * by its id and start time, because ids are reused.
 */
record ProcessTable(Path proc) {
    /** The size limit of a file. It is large enough for the list of mounts on a host with thousands of containers. */
    private static final int FILE_BYTES_MAX = 16 << 20;

    // Positions in /proc/PID/stat, counted from the field after the name.
    private static final int STATE = 0;
    private static final int THREADS = 17;
    private static final int START_TICKS = 19;

    /**
     * Returns a string that identifies this boot and this process's namespaces. Process ids and start times are
     * comparable only between processes that have the same string.
     *
     * @throws IOException if {@code /proc} cannot be read, or might not show every living process
     */
    String scope(long ownPid) throws IOException {
        if (!read("self/stat").startsWith(ownPid + " ")) {
            throw new IOException(proc + " belongs to another namespace");
        }
        if (read("self/mounts").contains("hidepid=")) {
            throw new IOException(proc + " hides processes");
        }
        boolean hasTimeNamespaces = Files.exists(proc.resolve("self/ns/time"), LinkOption.NOFOLLOW_LINKS);
        return read("sys/kernel/random/boot_id").strip() + "-" + namespace("pid") + "-"
                + (hasTimeNamespaces ? namespace("time") : "0");
    }

    private String namespace(String kind) throws IOException {
        return Files.readSymbolicLink(proc.resolve("self/ns/" + kind))
                .toString()
                .replaceAll("\\D", "");
    }

    /** The id of the user that this process runs as. */
    int user() throws IOException {
        return (int) Files.getAttribute(proc.resolve("self"), "unix:uid");
    }

    /**
     * Returns a process's start time, in clock ticks since the boot. Unlike {@link ProcessHandle.Info#startInstant}, it
     * does not change when the wall clock is set.
     */
    String startTicks(long pid) throws IOException {
        return status(pid).get(START_TICKS);
    }

    /**
     * Returns true only if the process has certainly ended. A zombie counts only if it has one thread, because a main
     * thread can be a zombie while other threads still run.
     */
    boolean hasEnded(long pid, String startTicks) {
        try {
            List<String> status = status(pid);
            return !status.get(START_TICKS).equals(startTicks)
                    || (status.get(STATE).equals("Z") && status.get(THREADS).equals("1"));
        } catch (IOException unreadable) {
            // The process has ended only if its whole directory is gone, because a mount over the directory of a living
            // process also hides its status.
            return Files.notExists(proc.resolve(Long.toString(pid)));
        }
    }

    private List<String> status(long pid) throws IOException {
        String line = read(pid + "/stat");
        List<String> fields =
                List.of(line.substring(line.lastIndexOf(')') + 1).strip().split(" ", -1));
        if (fields.size() <= START_TICKS) {
            throw new IOException("the status of process " + pid + " has only " + fields.size() + " fields");
        }
        return fields;
    }

    /**
     * Reads a whole file. Files below /proc/sys return nothing to a second read, so the first read needs room for the
     * whole content.
     */
    private String read(String name) throws IOException {
        try (InputStream file = Files.newInputStream(proc.resolve(name))) {
            return new String(file.readNBytes(FILE_BYTES_MAX), StandardCharsets.ISO_8859_1);
        }
    }
}
