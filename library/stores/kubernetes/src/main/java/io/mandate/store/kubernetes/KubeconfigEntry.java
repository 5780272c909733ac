package io.mandate.store.kubernetes;

import io.mandate.store.support.Json;
import io.mandate.tls.PemFiles;
import java.nio.file.Path;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * A {@code cluster} or {@code user} entry of a kubeconfig. It reads the entry's settings, and its certificates and
 * keys, whether they are inline or in files. Confined to one thread at a time.
 */
final class KubeconfigEntry {
    private final Kubectl kubectl;
    private final String list;
    private final String name;
    private final Json settings;
    private @Nullable Path directory;

    /**
     * Selects the entry from a view of the kubeconfig.
     *
     * @param view a view with at most one entry of this kind
     * @param kind {@code cluster} or {@code user}
     */
    KubeconfigEntry(Kubectl kubectl, Json view, String kind) {
        this.kubectl = kubectl;
        this.list = kind + "s";
        this.name = view.text(list, "0", "name");
        this.settings = view.get(list, "0", kind);
    }

    Json settings() {
        return settings;
    }

    boolean has(String setting) {
        return settings.get(setting) != Json.ABSENT;
    }

    /** Whether the entry has a PEM setting, either as a file name or inline as {@code <setting>-data}. */
    boolean hasPem(String setting) {
        return has(setting) || has(setting + "-data");
    }

    /** Resolves a path. A relative one is relative to the directory of the kubeconfig file that has this entry. */
    Path file(String path) {
        Path file = Path.of(path);
        if (file.isAbsolute()) {
            return file;
        }
        if (directory == null) {
            directory = kubectl.directoryOf(list, name);
        }
        return directory.resolve(file).normalize();
    }

    /**
     * Returns the PEM text of a setting: the current content of the file that it names, or else the decoded value of
     * {@code <setting>-data}. Returns an empty string if the entry has neither.
     *
     * @throws IllegalArgumentException if the file or the value cannot be read
     */
    String pem(String setting) {
        String data = setting + "-data";
        if (!has(setting)) {
            return PemFiles.decode(
                    "the kubeconfig's " + data, Base64.getDecoder().decode(settings.text(data)));
        }
        if (has(data)) {
            throw new IllegalStateException(
                    "the kubeconfig has both " + setting + " and " + data + ": remove one of them");
        }
        Path file = file(settings.text(setting));
        String text = PemFiles.read(file, content -> content);
        if (text.isEmpty()) {
            throw new IllegalArgumentException(file + ", the kubeconfig's " + setting + ", is empty");
        }
        return text;
    }
}
