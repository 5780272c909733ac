package io.mandate.verify.bank.plan;

import java.util.List;

/**
 * One transfer between two accounts, each of which has a lock and a guard.
 *
 * @param readsFirst whether the transaction begins and reads before the locks are taken
 * @param once whether the transfer is an operation of one of the two resources
 * @param repeats whether that operation is sent again after its commit, as if the answer were lost
 */
public record Transfer(
        int id,
        int payer,
        int payee,
        int amount,
        Entry entry,
        boolean readsFirst,
        boolean once,
        boolean repeats,
        Stall stall) {
    /** Where the holder loses its locks, and pauses without noticing. */
    public enum Stall {
        NEVER,
        BEFORE_FENCE,
        BEFORE_WRITE,
        BEFORE_COMMIT
    }

    /** Both accounts, in the order of locking that avoids deadlocks. */
    public List<Integer> accounts() {
        return List.of(Math.min(payer, payee), Math.max(payer, payee));
    }

    public boolean stalls() {
        return stall != Stall.NEVER;
    }
}
