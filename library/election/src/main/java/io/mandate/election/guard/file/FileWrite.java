package io.mandate.election.guard.file;

import org.jspecify.annotations.Nullable;

/**
 * @apiNote Kept for compatibility.
 * @deprecated use {@link FileGuard#write}, which returns a {@link io.mandate.election.guard.GuardedWrite}
 */
@Deprecated
public sealed interface FileWrite {
    /** The write took effect as this version. */
    record Written(long version) implements FileWrite {}

    /** The file has another version, or none, and nothing was written. */
    record Conflict(@Nullable FileVersion present) implements FileWrite {}
}
