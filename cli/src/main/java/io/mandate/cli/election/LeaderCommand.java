package io.mandate.cli.election;

import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.exit.SettingException;
import io.mandate.cli.output.Fields;
import io.mandate.cli.output.Output;
import io.mandate.election.Election;
import io.mandate.election.Leader;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mandate leader}. */
@Command(
        name = "leader",
        description = "Print who leads an election, and with which token. Exit code 1 if nobody does.",
        mixinStandardHelpOptions = true)
public final class LeaderCommand implements Callable<Integer> {
    /** The TTL setting of the observer. An observer has no lease, so this only determines how often it polls. */
    private static final Duration OBSERVER_TTL = Duration.ofSeconds(2);

    @Mixin
    private ElectionStoreOptions store;

    @Option(names = "--watch", description = "Continue, and print the leader whenever it changes.")
    private boolean watch;

    @Mixin
    private Output output;

    @Parameters(paramLabel = "NAME", description = "The election's name.")
    private String name;

    @Override
    public Integer call() throws Exception {
        try (OpenStore open = store.open(name);
                Election election = observer(open)) {
            if (watch) {
                return watch(election);
            }
            Optional<Leader> leader = election.leader().get();
            print(leader);
            return leader.isPresent() ? ExitCode.OK : ExitCode.NO;
        }
    }

    /** Prints each change of the leader, until this process ends or nobody reads its output. */
    private int watch(Election election) throws InterruptedException {
        CountDownLatch unread = new CountDownLatch(1);
        election.observe(leader -> {
            print(leader);
            if (output.isClosed()) {
                unread.countDown();
            }
        });
        unread.await();
        return ExitCode.OK;
    }

    private Election observer(OpenStore open) {
        try {
            return Election.on(open.store())
                    .name(name)
                    .ttl(OBSERVER_TTL)
                    .candidate("observer")
                    .join();
        } catch (IllegalArgumentException refused) {
            throw new SettingException(String.valueOf(refused.getMessage()));
        }
    }

    private void print(Optional<Leader> leader) {
        output.print(
                new Fields()
                        .with("election", name)
                        .with("leader", leader.map(Leader::candidate).orElse(null))
                        .withExact("token", leader.map(Leader::token).orElse(null)),
                leader.map(leads -> Fields.printable(leads.candidate()) + " token " + leads.token())
                        .orElse("nobody"));
    }
}
