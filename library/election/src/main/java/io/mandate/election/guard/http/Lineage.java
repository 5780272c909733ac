package io.mandate.election.guard.http;

import io.mandate.election.guard.Fence;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/**
 * The ids of an object's latest writes, newest first, which are kept in its metadata. They let a writer whose response
 * was lost find out whether its write took effect, even if others have written since. If the list has the write's id,
 * the write took effect. If the list lacks that id, and shows that another write has replaced the version that the
 * writer had read, the write has not taken effect and never will.
 *
 * <p>The id of a guarded write ends with the {@linkplain Fence#writer writer}, which saves a separate header. Older
 * releases write shorter ids, and the writer is then unknown.
 *
 * @param ids the write ids; their number is 1 to {@value #LENGTH_MAX}
 */
record Lineage(List<String> ids) {
    /**
     * The most ids that are kept. 32 ids of 20 characters leave most of the 2 KB that S3 allows for metadata. If more
     * writes than that happen while a writer checks an unknown outcome, which is rare, the outcome stays unknown.
     */
    static final int LENGTH_MAX = 32;

    static final Lineage ABSENT = new Lineage(List.of("absent"));

    private static final Pattern FORM = Pattern.compile("[A-Za-z0-9_-]{1,32}(\\.[A-Za-z0-9_-]{1,32}){0,31}");
    private static final int ID_BYTES = 12;

    private static final int RANDOM_CHARS = 12;
    private static final int WRITER_CHARS = 8;
    private static final Pattern NAMES_WRITER =
            Pattern.compile(".{" + RANDOM_CHARS + "}[0-9a-z]{" + WRITER_CHARS + "}");

    Lineage {
        ids = List.copyOf(ids);
    }

    /** Returns the lineage of a version that no guard has written, with one id derived from its ETag. */
    static Lineage foreign(String etag) {
        byte[] digest = digest("SHA-256", etag.getBytes(StandardCharsets.UTF_8));
        return new Lineage(List.of(id(Arrays.copyOf(digest, ID_BYTES))));
    }

    /** Parses the header's value; empty if it is malformed. */
    static Optional<Lineage> parse(String text) {
        return FORM.matcher(text).matches() ? Optional.of(new Lineage(List.of(text.split("\\.")))) : Optional.empty();
    }

    static String id(byte[] random) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(random);
    }

    /** Returns the id of a new write that stores this fence. */
    static String id(Fence fence, RandomGenerator random) {
        String writer = Long.toString(fence.writer(), Character.MAX_RADIX);
        return id(randomBytes(random)).substring(0, RANDOM_CHARS) + "0".repeat(WRITER_CHARS - writer.length()) + writer;
    }

    static byte[] randomBytes(RandomGenerator random) {
        byte[] bytes = new byte[ID_BYTES];
        random.nextBytes(bytes);
        return bytes;
    }

    static byte[] digest(String algorithm, byte[] bytes) {
        try {
            return MessageDigest.getInstance(algorithm).digest(bytes);
        } catch (NoSuchAlgorithmException everyJvmHasIt) {
            throw new AssertionError(everyJvmHasIt);
        }
    }

    String latest() {
        return ids.get(0);
    }

    /**
     * Returns the {@linkplain Fence#writer writer} that is encoded in the latest id, or {@link Fence#WRITER_UNKNOWN} if
     * that id contains no writer.
     */
    long writer() {
        return NAMES_WRITER.matcher(latest()).matches()
                ? Long.parseLong(latest().substring(RANDOM_CHARS), Character.MAX_RADIX)
                : Fence.WRITER_UNKNOWN;
    }

    boolean contains(String id) {
        return ids.contains(id);
    }

    Lineage then(String id) {
        List<String> longer = new ArrayList<>(ids.size() + 1);
        longer.add(id);
        longer.addAll(ids);
        return new Lineage(longer.subList(0, Math.min(longer.size(), LENGTH_MAX)));
    }

    /**
     * Drops the oldest ids until the text has at most this many characters. Always keeps the ids of the latest write
     * and of the version that it has replaced.
     */
    Lineage within(int characters) {
        Lineage shorter = this;
        while (shorter.ids.size() > 2 && shorter.text().length() > characters) {
            shorter = new Lineage(shorter.ids.subList(0, shorter.ids.size() - 1));
        }
        return shorter;
    }

    String text() {
        return String.join(".", ids);
    }
}
