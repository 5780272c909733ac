package io.mandate.store.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Stores;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * An application in an environment that a test has made. For each line "PROPERTY=VALUE" it sets that system property
 * and leads on the store of its argument, until the next line. It answers both with a line.
 */
final class CredentialsProcess {
    static final String ANSWER = "answer: ";

    private CredentialsProcess() {}

    public static void main(String[] address) throws Exception {
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            String[] property = line.split("=", 2);
            System.setProperty(property[0], property[1]);
            String outcome;
            try (LeaseStore store =
                    Stores.open(address[0], Duration.ofSeconds(30), CredentialsProcess.class.getClassLoader())) {
                store.read("any").toCompletableFuture().get();
                outcome = lead(store, commands);
            } catch (ExecutionException failed) {
                outcome = String.valueOf(failed.getMessage()).replaceFirst("^\\S+Exception: ", "");
            }
            System.clearProperty(property[0]);
            System.out.println(ANSWER + outcome);
        }
    }

    private static String lead(LeaseStore store, BufferedReader commands) throws Exception {
        try (Election election = Election.on(store)
                        .name("billing")
                        .ttl(Duration.ofSeconds(10))
                        .join();
                Leadership leadership = election.lead().get(60, TimeUnit.SECONDS)) {
            System.out.println(ANSWER + "leads");
            awaitLine(commands);
            return leadership.term().ended().isDone() ? "lost" : "has led throughout";
        }
    }

    private static void awaitLine(BufferedReader commands) throws IOException {
        if (commands.readLine() == null) {
            throw new IOException("the test has ended");
        }
    }
}
