package io.mandate.election.guard.file;

import io.mandate.election.internal.GuardRules;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The content of a guarded file, as the guarded work reads and replaces it. If the work writes nothing to the draft,
 * the content stays unchanged. A draft is valid only until the work returns, and is not thread-safe.
 *
 * @apiNote For applications.
 */
public final class FileDraft {
    private final @Nullable FileVersion present;
    private FileContent content;
    private boolean written;
    private boolean taken;

    FileDraft(Revision present) {
        this.present = present.shown();
        this.content = present.content();
    }

    /** Returns the version that this write is based on, or an empty optional if the file has never been written. */
    public Optional<FileVersion> present() {
        return Optional.ofNullable(present);
    }

    /** Returns a copy of the draft's current content. The content of a file that has never been written is empty. */
    public byte[] bytes() {
        return content.bytes();
    }

    /** Returns the draft's current content, decoded as UTF-8. Malformed bytes become U+FFFD. */
    public String text() {
        return content.text();
    }

    /**
     * Replaces the content of the draft, and returns this draft.
     *
     * @throws IllegalArgumentException if there are more than {@value FileGuard#CONTENT_BYTES_MAX} bytes
     * @throws IllegalStateException if the work that received this draft has returned
     */
    public FileDraft write(byte[] bytes) {
        return write(FileContent.of(bytes));
    }

    /**
     * Replaces the content of the draft with the text in UTF-8, as {@link #write(byte[])} does, and returns this draft.
     *
     * @throws IllegalArgumentException if the text is too long, or has an unpaired surrogate, which UTF-8 cannot encode
     */
    public FileDraft write(String text) {
        return write(FileContent.of(text));
    }

    private FileDraft write(FileContent next) {
        GuardRules.requireOpenDraft(taken, "file");
        content = next;
        written = true;
        return this;
    }

    boolean isWritten() {
        return written;
    }

    /** Closes the draft to further writes, and returns its final content. */
    FileContent take() {
        taken = true;
        return content;
    }
}
