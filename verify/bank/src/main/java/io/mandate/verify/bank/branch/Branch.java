package io.mandate.verify.bank.branch;

import io.mandate.election.guard.jdbc.GuardFunctions;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Stores;
import io.mandate.verify.bank.plan.Plan;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.slf4j.LoggerFactory;

/**
 * A process with tellers and a bystander. It serves many rounds, because a JVM needs longer to start than a round
 * takes. It obeys these lines on its standard input, prints events, and ends each answer with {@value #DONE}:
 *
 * <pre>
 * install SEED URL                   installs the guard's tables and functions
 * work SEED URL DIRECT-URL ROUND     makes this branch's transfers
 * </pre>
 */
public final class Branch {
    public static final String DONE = "done";

    private final int number;
    private final LeaseStore store;
    private final ExecutorService threads = Executors.newCachedThreadPool();

    private Branch(int number, LeaseStore store) {
        this.number = number;
        this.store = store;
    }

    /** The arguments are the branch's number, and the address of the store that has the locks. */
    public static void main(String[] arguments) {
        var _ = ProcessHandle.current().parent().orElseThrow().onExit().thenRun(Branch::halt);
        try {
            Branch branch = new Branch(Integer.parseInt(arguments[0]), Stores.open(arguments[1]));
            BufferedReader orders = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String order = orders.readLine(); order != null; order = orders.readLine()) {
                branch.obey(order.split(" ", -1));
                System.out.println(DONE);
            }
        } catch (Throwable failed) {
            LoggerFactory.getLogger(Branch.class).error("branch-failed", failed);
        }
        halt();
    }

    /** Does not wait for the threads of a round, which may never end once the servers are gone. */
    private static void halt() {
        Runtime.getRuntime().halt(1);
    }

    private void obey(String[] words) throws Exception {
        Plan plan = new Plan(Long.parseLong(words[1]));
        try (Pool pool = new Pool(plan.setup(), words[2])) {
            if (words[0].equals("install")) {
                pool.setMinimumIdle(0);
                GuardFunctions.install(pool);
            } else {
                work(plan, new Office(plan.setup(), pool, store, words[4]), words[3]);
            }
        }
    }

    private void work(Plan plan, Office office, String directUrl) throws Exception {
        LockWatch watch = new LockWatch(office);
        Bystander bystander = new Bystander(office, number, watch);
        CompletableFuture<Void> tellers = CompletableFuture.allOf(IntStream.range(0, Plan.TELLERS_PER_BRANCH)
                .mapToObj(teller -> new Teller(office, plan.transfersOf(number, teller)))
                .map(teller -> CompletableFuture.runAsync(teller, threads))
                .toArray(CompletableFuture<?>[]::new));
        BooleanSupplier goesOn = () -> !tellers.isDone();
        Future<?> watching = threads.submit(() -> {
            watch.watch(directUrl, goesOn);
            return null;
        });
        bystander.work(goesOn);
        tellers.get();
        watching.get();
        bystander.checkAllSessions();
    }
}
