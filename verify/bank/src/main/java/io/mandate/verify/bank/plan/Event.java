package io.mandate.verify.bank.plan;

import java.util.Locale;

/** Something that a round counts. It travels between processes as one line. */
public record Event(Kind kind, String detail) {
    /** The detail of the first three kinds is the transfer's id. */
    public enum Kind {
        COMMITTED(false),
        NOT_WRITTEN(false),
        UNKNOWN(false),
        /** A transaction has failed as a conflict, and is retried. */
        CONFLICT(false),
        /** The fence has refused a stalled holder. */
        STALE_REFUSED(false),
        /** A successor has ended the session of a stalled holder. */
        STALE_ENDED(false),
        /** On MySQL or MariaDB, the KILL for a stalled holder has hit the next transaction of its session. */
        LATE_KILL(false),
        /** On MySQL or MariaDB, the bystander has waited for a gap lock while it created its fence. */
        NEW_FENCE_WAITED(false),
        BYSTANDER_WROTE(false),

        /** A balance is not what the journal says. */
        LOST_UPDATE(true),
        WRONG_TOTAL(true),
        /** The journal lacks a committed transfer, has one twice, or has one that was reported as not written. */
        WRONG_JOURNAL(true),
        /** A transfer has failed although it had its locks. */
        TRANSFER_FAILED(true),
        TOO_FEW_COMMITS(true),
        BYSTANDER_BLOCKED(true),
        BYSTANDER_ENDED(true),
        BYSTANDER_FAILED(true),
        SESSION_CHANGED(true),
        SERVER_DETACHED(true),
        /** A process has died or hangs. */
        UNFINISHED(true);

        private final boolean isFault;

        Kind(boolean isFault) {
            this.isFault = isFault;
        }

        public boolean isFault() {
            return isFault;
        }

        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    public Event {
        detail = detail.replaceAll("\\s+", " ");
    }

    public static Event parse(String line) {
        String[] words = line.split(" ", 2);
        return new Event(Kind.valueOf(words[0].toUpperCase(Locale.ROOT).replace('-', '_')), words[1]);
    }

    @Override
    public String toString() {
        return kind.label() + " " + detail;
    }
}
