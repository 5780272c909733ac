package io.mandate.examples;

import io.mandate.testkit.StoreProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three processes of the examples for Quarkus and Micronaut, which the profile {@code long} builds. */
@Tag("long")
@Timeout(900)
class OtherFrameworksTest {
    private static final String EVERY_SECOND = "-Dbilling.cron=* * * * * *";

    @Test
    void aTransactionalBeanOfQuarkusWritesOnceForEachSlot() throws Exception {
        try (Billing billing = new Billing()) {
            Path jar = Path.of("quarkus/target/quarkus-app/quarkus-run.jar").toAbsolutePath();
            List<String> command = Example.java();
            command.addAll(
                    List.of(EVERY_SECOND, "-Dquarkus.datasource.jdbc.url=" + billing.url(), "-jar", jar.toString()));

            runThroughFaults(billing, () -> StoreProcess.start(directory -> command));
        }
    }

    @Test
    void aTransactionalBeanOfMicronautWritesOnceForEachSlot() throws Exception {
        try (Billing billing = new Billing()) {
            runThroughFaults(
                    billing,
                    () -> Example.start(
                            "micronaut",
                            EVERY_SECOND,
                            "-Ddatasources.default.url=" + billing.url(),
                            "com.example.micronaut.BillingApplication"));
        }
    }

    private static void runThroughFaults(Billing billing, Callable<StoreProcess> instance) throws Exception {
        billing.query("CREATE TABLE billing_run (slot timestamptz, instance text, token bigint)");
        while (billing.instances.size() < 3) {
            billing.instances.add(instance.call());
        }
        billing.awaitFirstRun();

        billing.pauseLeader();
        billing.killLeaderAfterItsCommit();
        Example.awaitOutput(billing.replaceLeader(StoreProcess::stop), "term-ended");

        billing.assertEachSlotRanOnce();
    }
}
