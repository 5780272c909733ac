package io.mandate.verify.bank;

import io.mandate.verify.bank.plan.Event;
import io.mandate.verify.bank.plan.Event.Kind;
import io.mandate.verify.bank.plan.Setup;
import io.mandate.verify.bank.plan.Way;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** {@code ./dev bank} and {@code ./dev seed bank}. The exit code is 1 if there is a fault, and 2 if nothing ran. */
public final class Run {
    private static final String ARGUMENTS =
            "minutes [1-9]\\d{0,4}( faulty| session| failover)?|seed -?\\d{1,18}( faulty)?";

    private Run() {}

    /**
     * The arguments are "minutes" or "seed", a number, and optionally "faulty" or, after minutes, "session" or
     * "failover".
     */
    public static void main(String[] arguments) throws Exception {
        if (!String.join(" ", arguments).matches(ARGUMENTS)) {
            System.err.println("usage: ./dev bank MINUTES [faulty|session|failover], or ./dev seed bank SEED [faulty]");
            System.exit(2);
        }
        long number = Long.parseLong(arguments[1]);
        String option = arguments.length == 2 ? "" : arguments[2];
        Build build = option.equals("faulty") ? Build.faulty() : Build.present();
        boolean isReplay = arguments[0].equals("seed");
        if (isReplay && !build.canRun(Setup.of(number))) {
            System.err.println(
                    "seed " + number + " needs SessionGuard, which that library lacks: leave out \"faulty\"");
            System.exit(2);
        }
        Predicate<Setup> isWanted = switch (option) {
            case "session" -> setup -> setup.way().hasSessionGuard();
            case "failover" -> setup -> setup.way() == Way.FAILOVER;
            default -> build::canRun;
        };
        Path log = Files.createTempFile("mandate-bank-", ".log");
        System.out.println("The branches log to " + log);
        Totals totals = new Totals();
        Bank bank = new Bank(build, log);
        try {
            if (isReplay) {
                replay(bank, number, totals);
            } else {
                sweep(bank, Duration.ofMinutes(number), isWanted, totals);
            }
        } finally {
            System.out.println("\n" + totals.table());
            bank.end();
        }
        System.exit(totals.hasFaults() ? 1 : 0);
    }

    private static void replay(Bank bank, long seed, Totals totals) throws Exception {
        Round round = bank.run(seed);
        round.events().forEach(System.out::println);
        totals.add(round);
    }

    private static void sweep(Bank bank, Duration duration, Predicate<Setup> isWanted, Totals totals) throws Exception {
        long endNanos = System.nanoTime() + duration.toNanos();
        for (long seed = 1; System.nanoTime() - endNanos < 0; seed++) {
            if (!isWanted.test(Setup.of(seed))) {
                continue;
            }
            Round round = bank.run(seed);
            List<Event> faults = round.faults();
            System.out.println("seed " + seed + ", " + round.plan().setup() + ": " + faults.size() + " faults");
            Set<Kind> shown = EnumSet.noneOf(Kind.class);
            faults.stream()
                    .filter(fault -> shown.add(fault.kind()))
                    .forEach(first -> System.out.println("    " + first));
            totals.add(round);
        }
    }
}
