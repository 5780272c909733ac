package io.mandate.verify.upgrade;

import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.MissedRuns;
import io.mandate.election.Schedule;
import io.mandate.election.Term;
import io.mandate.election.TermRecord;
import io.mandate.election.guard.Guard;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.guard.file.FileGuard;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.Stores;
import io.mandate.store.etcd.EtcdStore;
import io.mandate.store.etcd.StoreGuard;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * A candidate that answers each line of its input with one line. It runs with the jars of the release, and with the
 * present ones.
 */
public final class CommandedCandidate {
    static final String ANSWER = "answer ";

    private static final Duration TTL = Duration.ofSeconds(5);
    private static final int ATTEMPTS_MAX = 3;

    private final String name;
    private final Election election;
    private final List<Guard<?>> guards;
    private final List<Long> slots = new CopyOnWriteArrayList<>();
    private CompletableFuture<Leadership> campaign = new CompletableFuture<>();

    private CommandedCandidate(String address, String electionName, String name, Path file) {
        LeaseStore store = Stores.open(address);
        this.name = name;
        this.election =
                Election.on(store).name(electionName).candidate(name).ttl(TTL).join();
        this.guards = List.of(
                FileGuard.at(file),
                store instanceof EtcdStore keys
                        ? StoreGuard.on(keys, "ledger-" + electionName)
                        : tables(address, electionName));
    }

    private static JdbcGuard tables(String url, String resource) {
        PGSimpleDataSource database = new PGSimpleDataSource();
        database.setUrl(url);
        JdbcGuard guard = JdbcGuard.on(database).resource(resource).build();
        guard.createTables();
        return guard;
    }

    /** The arguments are the address of the store, the election, the candidate, and the guarded file. */
    public static void main(String[] arguments) throws Exception {
        // The threads of the library must not keep a process alive that cannot answer any more.
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        CommandedCandidate candidate =
                new CommandedCandidate(arguments[0], arguments[1], arguments[2], Path.of(arguments[3]));
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            System.out.println(ANSWER + candidate.answer(line));
        }
        // The test has ended, and its store may be gone.
        Runtime.getRuntime().halt(0);
    }

    private Object answer(String command) throws Exception {
        return switch (command) {
            case "library" ->
                Election.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI()
                        .getPath();
            case "campaign" -> {
                campaign = election.lead();
                yield "";
            }
            case "work without a job" -> {
                election.runInEveryTerm(term -> {});
                yield "";
            }
            case "start the job" ->
                election.schedule(Schedule.fixedRate(Duration.ofSeconds(1)))
                        .name("tick")
                        .missedRuns(MissedRuns.CATCH_UP)
                        .start((term, slot) -> slots.add(slot.getEpochSecond()))
                        .name();
            case "slots" -> String.join(" ", slots.stream().map(String::valueOf).toList());
            case "resign" -> election.resign().isDone();
            case "token" -> campaign.get().term().token();
            case "leads within two TTLs" ->
                campaign.thenApply(leads -> true)
                        .completeOnTimeout(false, 2 * TTL.toSeconds(), TimeUnit.SECONDS)
                        .get();
            case "release" -> {
                campaign.get().release().get();
                yield "";
            }
            case "leader" -> election.leader().get().orElseThrow().token();
            case "candidates" -> election.candidates().get();
            case "history" ->
                election.history().get().stream().map(TermRecord::token).toList();
            case "write with token 1" -> refusals();
            default -> once(command, campaign.get().term());
        };
    }

    /** An operation returns the name of the candidate that has run it. */
    private List<String> once(String operationId, Term term) {
        return guards.stream().map(guard -> once(guard, operationId, term)).toList();
    }

    /** Repeats an operation that the store has not answered, as on a busy machine. */
    private String once(Guard<?> guard, String operationId, Term term) {
        for (int attempt = 1; ; attempt++) {
            try {
                return guard.once(term, operationId, this::operate);
            } catch (GuardException failed) {
                if (attempt == ATTEMPTS_MAX || !(failed.getCause() instanceof StoreException)) {
                    throw failed;
                }
            }
        }
    }

    private String operate(Object resource) throws SQLException {
        if (resource instanceof Connection connection) {
            try (Statement statement = connection.createStatement()) {
                statement.executeUpdate("INSERT INTO entry DEFAULT VALUES");
            }
        }
        return name;
    }

    /** A term in an empty store is valid by its own clock and has the first token, as that of a paused leader. */
    private List<String> refusals() {
        return guards.stream()
                .map(guard -> {
                    try (LeaseStore empty = Stores.open("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
                            Election past = Election.on(empty)
                                    .name(election.name())
                                    .ttl(Duration.ofMinutes(1))
                                    .join();
                            Leadership stale = past.lead().join()) {
                        guard.fence(stale.term());
                        return "accepted";
                    } catch (StaleTokenException refused) {
                        return "refused for " + refused.largestToken();
                    }
                })
                .toList();
    }
}
