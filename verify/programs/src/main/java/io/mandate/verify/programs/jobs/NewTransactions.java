package io.mandate.verify.programs.jobs;

import io.mandate.election.job.Pieces;
import io.mandate.election.job.Unguarded;
import io.mandate.spring.boot.GuardedJob;
import io.mandate.verify.programs.Applications;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.RowCallbackHandler;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Jobs use further transactions beside their own: by {@code REQUIRES_NEW}, around pieces, and after the commit. */
@EnableAutoConfiguration
class NewTransactions {
    private static final String SCHEMA = """
            CREATE TABLE counter AS SELECT 0 AS used;
            CREATE TABLE period (name text PRIMARY KEY);
            CREATE TABLE customer AS SELECT generate_series(1, 3) AS id;
            CREATE SEQUENCE numbers;
            CREATE FUNCTION use_quota() RETURNS int LANGUAGE sql AS 'UPDATE counter SET used = used + 1 RETURNING used';
            CREATE FUNCTION open_period(wanted text) RETURNS text LANGUAGE sql AS
                'INSERT INTO period VALUES (wanted) ON CONFLICT DO NOTHING; SELECT wanted';
            CREATE FUNCTION sum_up(drops boolean) RETURNS int LANGUAGE plpgsql AS $$
                DECLARE total int;
                BEGIN
                    CREATE TEMPORARY TABLE scratch ON COMMIT DROP AS SELECT id FROM customer;
                    SELECT sum(id) INTO total FROM scratch;
                    IF drops THEN DROP TABLE scratch; END IF;
                    RETURN total;
                END $$""";

    private static final List<String> MAILS = new CopyOnWriteArrayList<>();

    private final AtomicBoolean quotaHasFailed = new AtomicBoolean();
    private final JdbcTemplate jdbc;
    private final TransactionTemplate apart;
    private final TransactionTemplate reading;

    NewTransactions(JdbcTemplate jdbc, PlatformTransactionManager manager) {
        this.jdbc = jdbc;
        this.apart = new TransactionTemplate(manager);
        this.reading = new TransactionTemplate(manager);
        apart.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        reading.setReadOnly(true);
    }

    public static void main(String[] args) throws Exception {
        Shop shop = new Shop(args[0]);
        shop.outside.execute(SCHEMA);
        Applications.shop(args[0], NewTransactions.class)
                .properties("spring.datasource.hikari.maximum-pool-size=12")
                .run();

        shop.report("sequence", "for-update", "temporary-table", "cursor", "listener");
        System.out.println("mails: " + MAILS);
        shop.report("dropped-temporary-table", "idempotent-function");
        System.out.println("counting-function " + shop.fate("counting-function", 1) + " and has booked "
                + shop.booked("counting-function") + ", for which it has used a quota of "
                + shop.outside.queryForObject("SELECT used FROM counter", Integer.class));
        Shop.end();
    }

    private @Nullable String askApart(String query) {
        return apart.execute(status -> String.valueOf(jdbc.queryForObject(query, String.class)));
    }

    @GuardedJob(name = "sequence", fixedDelay = Shop.ONCE, initialDelay = Shop.AT_ONCE)
    void sequence() {
        jdbc.update(Shop.BOOK, "sequence", askApart("SELECT nextval('numbers')"));
    }

    @GuardedJob(name = "for-update", fixedDelay = Shop.ONCE, initialDelay = Shop.AT_ONCE)
    void forUpdate() {
        jdbc.update(Shop.BOOK, "for-update", askApart("SELECT id FROM customer WHERE id = 2 FOR UPDATE"));
    }

    @GuardedJob(name = "temporary-table", fixedDelay = Shop.ONCE, initialDelay = Shop.AT_ONCE)
    void temporaryTable() {
        jdbc.update(Shop.BOOK, "temporary-table", askApart("SELECT sum_up(false)"));
    }

    @GuardedJob(name = "dropped-temporary-table", fixedDelay = Shop.ONCE, initialDelay = Shop.AT_ONCE)
    void droppedTemporaryTable() {
        jdbc.update(Shop.BOOK, "dropped-temporary-table", askApart("SELECT sum_up(true)"));
    }

    @GuardedJob(name = "idempotent-function", fixedDelay = Shop.ONCE, initialDelay = Shop.AT_ONCE)
    void idempotentFunction() {
        jdbc.update(Shop.BOOK, "idempotent-function", askApart("SELECT open_period('May')"));
    }

    @GuardedJob(name = "counting-function", fixedDelay = Shop.ONCE, initialDelay = Shop.AT_ONCE)
    void countingFunction() {
        askApart("SELECT use_quota()");
        jdbc.update(Shop.BOOK, "counting-function", "one invoice");
        if (!quotaHasFailed.getAndSet(true)) {
            throw new IllegalStateException("a failure that the retry does not have");
        }
    }

    @GuardedJob(name = "cursor", fixedDelay = Shop.ONCE, initialDelay = Shop.AT_ONCE)
    void cursor(Pieces pieces) {
        RowCallbackHandler bill = row -> {
            String customer = row.getString(1);
            pieces.once(customer, () -> jdbc.update(Shop.BOOK, "cursor", customer));
        };
        reading.executeWithoutResult(
                status -> jdbc.query("SELECT id FROM customer", query -> query.setFetchSize(1), bill));
    }

    @GuardedJob(name = "listener", fixedDelay = Shop.ONCE, initialDelay = Shop.AT_ONCE)
    void listener() {
        jdbc.update(Shop.BOOK, "listener", "an invoice");
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                MAILS.add("about " + askApart("SELECT item FROM booking WHERE job = 'listener'"));
                Unguarded.run(() -> apart.executeWithoutResult(status -> jdbc.update(Shop.BOOK, "listener", "sent")));
            }
        });
    }
}
