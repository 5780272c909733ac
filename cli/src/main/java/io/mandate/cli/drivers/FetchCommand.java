package io.mandate.cli.drivers;

import io.mandate.cli.connect.Driver;
import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.exit.FetchException;
import io.mandate.cli.exit.SettingException;
import io.mandate.cli.output.Fields;
import io.mandate.cli.output.Output;
import java.io.IOException;
import java.util.Iterator;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code mandate store fetch}. */
@Command(
        name = "fetch",
        description = {
            "Fetch the adapter or JDBC driver of a store, with Maven.",
            "The jars go into the directory 'drivers' beside this command, or the one that MANDATE_DRIVERS names.",
            "Mandate, etcd, PostgreSQL, CockroachDB, Kubernetes, Consul and Azure Blob need none."
        },
        mixinStandardHelpOptions = true)
public final class FetchCommand implements Callable<Integer> {
    /** Supplies the names of the drivers to picocli, for the help and for completion. */
    static final class Names implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Driver.names().iterator();
        }
    }

    @Spec
    private CommandSpec spec;

    @Mixin
    private Output output;

    @Parameters(
            paramLabel = "STORE",
            completionCandidates = Names.class,
            description = "One of ${COMPLETION-CANDIDATES}.")
    private String store;

    @Override
    public Integer call() throws Exception {
        if (!Driver.names().contains(store.toLowerCase(Locale.ROOT))) {
            // The message omits the argument, which may be an address with a password.
            throw new SettingException(
                    "name one of " + String.join(", ", Driver.names()) + ": other stores need no jars, or are unknown");
        }
        Driver driver = Driver.valueOf(store.toUpperCase(Locale.ROOT));
        Installation installation = Installation.own();
        spec.commandLine().getErr().println("mandate: Maven fetches " + driver.artifact() + "; that can take minutes");
        spec.commandLine().getErr().flush();
        try {
            int jars = new DriverFetch(installation, "mvn").fetch(driver);
            output.print(
                    new Fields()
                            .with("store", driver.argument())
                            .with("jars", jars)
                            .with("directory", installation.drivers().toString()),
                    jars + (jars == 1 ? " jar for " : " jars for ") + driver.store() + " in " + installation.drivers());
            return ExitCode.OK;
        } catch (IOException failed) {
            throw new FetchException("the jars for " + driver.store() + " cannot be put into " + installation.drivers()
                    + " (" + failed + "): see whether the disk has room, and run this again");
        }
    }
}
