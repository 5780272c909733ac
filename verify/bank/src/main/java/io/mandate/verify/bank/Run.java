package io.mandate.verify.bank;

import io.mandate.verify.bank.plan.Event;
import io.mandate.verify.bank.plan.Event.Kind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** {@code ./dev bank} and {@code ./dev seed bank}. The exit code is 1 if there is a fault, and 2 if nothing ran. */
public final class Run {
    private Run() {}

    /** The arguments are "minutes" or "seed", a number, and optionally "released". */
    public static void main(String[] arguments) throws Exception {
        if (!String.join(" ", arguments).matches("(minutes [1-9]\\d{0,4}|seed -?\\d{1,18})( released)?")) {
            System.err.println("usage: ./dev bank MINUTES [released], or ./dev seed bank SEED [released]");
            System.exit(2);
        }
        long number = Long.parseLong(arguments[1]);
        Build build = arguments.length == 2 ? Build.present() : Build.released();
        Path log = Files.createTempFile("mandate-bank-", ".log");
        System.out.println("The branches log to " + log);
        Totals totals = new Totals();
        Bank bank = new Bank(build, log);
        try {
            if (arguments[0].equals("seed")) {
                replay(bank, number, totals);
            } else {
                sweep(bank, Duration.ofMinutes(number), totals);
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

    private static void sweep(Bank bank, Duration duration, Totals totals) throws Exception {
        long endNanos = System.nanoTime() + duration.toNanos();
        for (long seed = 1; System.nanoTime() - endNanos < 0; seed++) {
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
