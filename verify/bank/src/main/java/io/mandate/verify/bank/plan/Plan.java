package io.mandate.verify.bank.plan;

import io.mandate.verify.bank.plan.Transfer.Stall;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** The setup and the transfers of a seed. How the transfers interleave is up to the machine. */
public record Plan(long seed) {
    public static final int BRANCHES = 3;
    public static final int TELLERS_PER_BRANCH = 2;

    /** So few that a teller waits for most locks. */
    public static final int ACCOUNTS = 6;

    public static final int OPENING_BALANCE = 1_000;

    private static final int TRANSFERS_PER_TELLER = 12;
    private static final int TRANSFERS_PER_STALL = 8;
    private static final int AMOUNT_MAX = 100;
    private static final List<Stall> STALLS =
            List.of(Stall.BEFORE_FENCE, Stall.BEFORE_WRITE, Stall.BEFORE_COMMIT, Stall.BEFORE_COMMIT);

    public Setup setup() {
        return Setup.of(seed);
    }

    /** All transfers. The index of each is its id. */
    public List<Transfer> transfers() {
        SplittableRandom random = new SplittableRandom(seed);
        return IntStream.range(0, BRANCHES * TELLERS_PER_BRANCH * TRANSFERS_PER_TELLER)
                .mapToObj(id -> transfer(id, random))
                .toList();
    }

    public List<Transfer> transfersOf(int branch, int teller) {
        int first = (branch * TELLERS_PER_BRANCH + teller) * TRANSFERS_PER_TELLER;
        return transfers().subList(first, first + TRANSFERS_PER_TELLER);
    }

    private Transfer transfer(int id, SplittableRandom random) {
        int payer = random.nextInt(ACCOUNTS);
        int payee = (payer + random.nextInt(1, ACCOUNTS)) % ACCOUNTS;
        Entry entry = oneOf(setup().way().entries(), random);
        Stall stall = random.nextInt(TRANSFERS_PER_STALL) == 0 ? oneOf(STALLS, random) : Stall.NEVER;
        // A session guard has no operations, and covers only the connections that are borrowed within the locks.
        boolean isPlain = setup().way().hasSessionGuard();
        boolean readsFirst = !isPlain && entry != Entry.GUARD && random.nextBoolean();
        boolean once = !isPlain && random.nextInt(4) > 0;
        boolean repeats = once && stall == Stall.NEVER && random.nextInt(4) == 0;
        return new Transfer(id, payer, payee, random.nextInt(1, AMOUNT_MAX), entry, readsFirst, once, repeats, stall);
    }

    private static <T> T oneOf(List<T> choices, SplittableRandom random) {
        return choices.get(random.nextInt(choices.size()));
    }
}
