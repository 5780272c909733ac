package io.mandate.verify.bank;

import io.mandate.verify.bank.plan.Event;
import io.mandate.verify.bank.plan.Plan;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs rounds, each in a new database. The locks of all setups are in PostgreSQL, whose notifications hand a lock over
 * while its last holder still stalls.
 */
final class Bank {
    private final Servers servers = new Servers();
    private final Build build;
    private final Path log;
    private Branches branches;
    private int rounds;

    /** @param log gets what the branches log */
    Bank(Build build, Path log) throws IOException, SQLException, InterruptedException {
        this.build = build;
        this.log = log;
        this.branches = new Branches(build, servers.postgresUrl(), log);
    }

    Round run(long seed) throws IOException, SQLException, InterruptedException {
        Plan plan = new Plan(seed);
        String name = "round_" + ++rounds;
        List<Event> events = new ArrayList<>();
        try (Database database = new Database(servers, plan.setup(), name)) {
            String url = database.open();
            boolean finished = branches.obey(1, "install " + seed + " " + url, database, events);
            if (finished) {
                database.awaitStandby();
                String work = "work " + seed + " " + url + " " + database.directUrl() + " " + name;
                finished = branches.obey(Plan.BRANCHES, work, database, events);
            }
            if (!finished) {
                branches.close();
                branches = new Branches(build, servers.postgresUrl(), log);
            }
            return Round.judged(plan, events, database.books(), finished);
        }
    }

    /** Ends the branches and PostgreSQL. */
    void end() throws IOException, InterruptedException {
        branches.close();
        servers.end();
    }
}
