package io.mandate.election.guard.file;

/**
 * @apiNote Kept for compatibility.
 * @deprecated use {@link FileGuard#once}, whose work writes to a draft and returns the result
 */
@Deprecated
public final class FileEffect {
    private final FileContent content;
    private final String result;

    private FileEffect(FileContent content, String result) {
        this.content = content;
        this.result = result;
    }

    /** Returns an effect with the new content of the file and the result of the operation. */
    public static FileEffect of(byte[] content, String result) {
        return new FileEffect(FileContent.of(content), result);
    }

    /** Returns an effect with the new content of the file, in UTF-8, and the result of the operation. */
    public static FileEffect of(String content, String result) {
        return new FileEffect(FileContent.of(content), result);
    }

    /** Writes the content to the draft, and returns the result of the operation. */
    String applyTo(FileDraft draft) {
        draft.write(content.bytes());
        return result;
    }
}
