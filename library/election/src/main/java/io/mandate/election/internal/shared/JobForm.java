package io.mandate.election.internal.shared;

/** How a job commits the work of a slot. No form knows what another one has done of a slot. The names are stored. */
public enum JobForm {
    /** The work does not tell, or a release that stores no form has written the job's record. */
    UNKNOWN,
    OWN_TRANSACTIONS,
    ONE_TRANSACTION,
    PIECES;

    /** The work of a job that tells its form. */
    public interface Declared {
        JobForm form();
    }

    public static JobForm of(Object work) {
        return work instanceof Declared declared ? declared.form() : UNKNOWN;
    }

    public boolean isExactlyOnce() {
        return this == ONE_TRANSACTION || this == PIECES;
    }
}
