package io.mandate.verify.election;

import io.mandate.demo.Ledger;
import io.mandate.election.store.LeaseStore;

/** A kind of resource that leaders write. It is the constant of an enum, so that another process can name it. */
interface LedgerKind {
    /**
     * Opens a ledger in the resource.
     *
     * @param place a path, a URL or a key
     * @param store the store of the election
     */
    Ledger open(String place, LeaseStore store, boolean guarded) throws Exception;

    /** The argument of {@link #named}. */
    default String fullName() {
        return ((Enum<?>) this).getDeclaringClass().getName() + "#" + this;
    }

    static LedgerKind named(String fullName) throws ClassNotFoundException {
        for (Object constant :
                Class.forName(fullName.substring(0, fullName.indexOf('#'))).getEnumConstants()) {
            if (constant instanceof LedgerKind kind && kind.fullName().equals(fullName)) {
                return kind;
            }
        }
        throw new IllegalArgumentException("there is no kind of ledger " + fullName);
    }
}
