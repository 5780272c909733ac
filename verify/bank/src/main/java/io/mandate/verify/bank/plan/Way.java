package io.mandate.verify.bank.plan;

import java.util.List;

/** Whether the bank is written in Java, in SQL, or in both, whose terms must fence each other. */
public enum Way {
    MIXED,
    JAVA,
    SQL;

    /** The entries to choose from. */
    public List<Entry> entries() {
        return switch (this) {
            case MIXED -> List.of(Entry.GUARD, Entry.ENTER, Entry.FUNCTIONS);
            case JAVA -> List.of(Entry.GUARD, Entry.ENTER);
            case SQL -> List.of(Entry.FUNCTIONS);
        };
    }
}
