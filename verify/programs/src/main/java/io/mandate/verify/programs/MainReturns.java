package io.mandate.verify.programs;

import io.mandate.election.Election;
import io.mandate.election.Schedule;
import io.mandate.election.store.Stores;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/** {@code main} returns at the defaults: after its "work", with an "open" job, or with a job that it has "closed". */
final class MainReturns {
    private MainReturns() {}

    public static void main(String[] args) throws Exception {
        Election election = Election.on(Stores.open(args[0])).name("shop").join();
        if (args[1].equals("work")) {
            System.out.println(election.<String>whileLeading(term -> "the work has run"));
        } else {
            CountDownLatch ran = new CountDownLatch(1);
            election.schedule(Schedule.fixedRate(Duration.ofMillis(300))).start((term, slot) -> ran.countDown());
            ran.await();
            System.out.println("the job has run");
        }
        if (args[1].equals("closed")) {
            election.close();
        } else {
            Programs.endOfMain();
        }
    }
}
