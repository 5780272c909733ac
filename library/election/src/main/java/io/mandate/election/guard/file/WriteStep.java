package io.mandate.election.guard.file;

/** The steps of a write to a guarded file, in order. Tests use them to pause or kill a writer after a chosen step. */
enum WriteStep {
    /**
     * The directory was listed to find the newest version. Readers do so too, and writers again after
     * {@link #ANNOUNCED} and {@link #COPY_ANNOUNCED}.
     */
    LISTED,
    /** The newest version was read, and its token compared. */
    COMPARED,
    /** An unfinished file exists whose name says which version it will become. */
    ANNOUNCED,
    /** The writer has checked that the preceding version is still the newest. */
    CHECKED,
    /** The unfinished file is complete, and on the disk. */
    FSYNCED,
    /** The unfinished file is linked to the version's final name, so the write has taken effect. */
    LINKED,
    /** The version's final name is fsynced, so the write may be acknowledged. */
    DURABLE,
    /** The unfinished files and copies of slower writers are deleted, so that those writers cannot complete them. */
    OVERTAKEN,
    /** Old versions are deleted. */
    PRUNED,
    /** An unfinished copy exists, whose name says which version is being copied. */
    COPY_ANNOUNCED,
    /** The writer has checked that the version being copied is still the newest. */
    COPY_CHECKED,
    /** The copy is complete, and on the disk. */
    COPY_FSYNCED,
    /** The plain file is a copy of this version. */
    COPIED
}
