package io.mandate.cli.election;

import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.output.Fields;
import io.mandate.cli.output.Output;
import io.mandate.election.Election;
import io.mandate.election.ElectionBuilder;
import io.mandate.election.Leadership;
import io.mandate.election.Term;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code mandate elect}. */
@Command(
        name = "elect",
        description = "Campaign and lead until interrupted; print a line when a term begins and when it ends.",
        mixinStandardHelpOptions = true)
public final class ElectCommand implements Callable<Integer> {
    @Mixin
    private Output output;

    @Mixin
    private CandidateOptions candidate;

    @Parameters(paramLabel = "NAME", description = "The election's name.")
    private String name;

    @Override
    public Integer call() throws Exception {

        try (OpenStore open = candidate.store.open(name);
                Election election = candidate.join(open, name, ElectionBuilder::join)) {
            while (true) {
                Optional<Leadership> led = Leading.lead(election);
                if (led.isEmpty()) {
                    return ExitCode.FAILED;
                }
                try (Leadership leadership = led.get()) {
                    Term term = leadership.term();
                    output.print(
                            fields(true).withExact("token", term.token()),
                            "leading " + name + " token " + term.token());
                    Leading.awaitRequestOrEnd(term);
                }
                output.print(fields(false).absent(1), "not leading " + name);
            }
        }
    }

    private Fields fields(boolean leading) {
        return new Fields().with("election", name).with("leading", leading);
    }
}
