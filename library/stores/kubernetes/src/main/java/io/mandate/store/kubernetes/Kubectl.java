package io.mandate.store.kubernetes;

import io.mandate.store.support.Json;
import io.mandate.text.TextFile;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Reads the kubeconfig by running {@code kubectl config view}, so that YAML is parsed and several files are merged
 * exactly as kubectl does it. Immutable.
 *
 * @param environment the environment variables of this process
 */
record Kubectl(String program, Map<String, String> environment) {
    static final String VARIABLE = "KUBECONFIG";
    static final Kubectl CURRENT = new Kubectl("kubectl", System.getenv());

    private static final int FILE_BYTES_MAX = 16 << 20;

    /** Whether the variable {@code KUBECONFIG} names the kubeconfig files. If not, kubectl reads its default file. */
    boolean isDirected() {
        return !environment.getOrDefault(VARIABLE, "").isEmpty();
    }

    /** Returns the kubeconfig files that kubectl reads, in its order. */
    private List<Path> files() {
        if (!isDirected()) {
            return List.of(
                    Path.of(environment.getOrDefault("HOME", System.getProperty("user.home")), ".kube", "config"));
        }
        return Arrays.stream(environment.getOrDefault(VARIABLE, "").split(File.pathSeparator, -1))
                .filter(name -> !name.isEmpty())
                .map(name -> Path.of(name).toAbsolutePath())
                .distinct()
                .toList();
    }

    private List<Path> existingFiles() {
        return files().stream().filter(Files::exists).toList();
    }

    /** Returns the contents of the files. Comparing them detects a change far more cheaply than running kubectl. */
    List<String> contents() {
        return existingFiles().stream()
                .filter(Files::isRegularFile)
                .map(file -> new String(TextFile.bytes(file, FILE_BYTES_MAX), StandardCharsets.ISO_8859_1))
                .toList();
    }

    /**
     * Returns the kubeconfig, reduced to one context with its cluster and its user. Relative paths are not resolved.
     *
     * @param context the context's name, or an empty string for the current context
     */
    Json view(String context) {
        if (isDirected() && existingFiles().isEmpty()) {
            throw new IllegalStateException(VARIABLE + " names " + files()
                    + ", but there is no such file: correct it, or unset it to use ~/.kube/config or a pod's account");
        }
        try {
            return run(List.of("--raw", "--minify", "--context=" + context));
        } catch (IllegalStateException failed) {
            String remedy = String.valueOf(failed.getMessage()).contains("current-context must exist")
                    ? "; choose a context with 'kubectl config use-context'"
                    : "";
            throw new IllegalStateException(
                    "the kubeconfig " + files() + " cannot be read: " + failed.getMessage() + remedy, failed);
        }
    }

    /**
     * Returns the directory against which an entry's relative paths are resolved. It is the directory of the first
     * kubeconfig file that has the entry.
     *
     * @param list {@code clusters} or {@code users}
     */
    Path directoryOf(String list, String name) {
        List<Path> files = existingFiles();
        for (int index = 0; index < files.size(); index++) {
            Path file = files.get(index);
            if (index == files.size() - 1
                    || run(List.of("--kubeconfig=" + file)).get(list).elements().stream()
                            .anyMatch(entry -> entry.text("name").equals(name))) {
                return file.toAbsolutePath().resolveSibling("");
            }
        }
        throw new IllegalStateException("'" + name + "' in the " + list + " of the kubeconfig has a relative path, but "
                + files() + " does not exist: name the file in " + VARIABLE);
    }

    private Json run(List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(program, "config", "view", "--output=json"));
        command.addAll(arguments);
        return Command.run(
                command,
                environment,
                "put it on the PATH of this process; in a pod, unset " + VARIABLE + " to use the service account");
    }

    /** Omits the environment, which may contain secrets. */
    @Override
    public String toString() {
        return program;
    }
}
