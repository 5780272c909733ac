package example.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.mandate.election.LockHandle;
import io.mandate.election.Run;
import io.mandate.election.TermEndedException;
import io.mandate.election.guard.GuardException;
import io.mandate.election.job.Pieces;
import io.mandate.election.job.Unguarded;
import io.mandate.spring.boot.Elections;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.RowCallbackHandler;
import org.springframework.transaction.annotation.Propagation;

/** What a job on JPA and MySQL may do, and what the check says about jobs that are wrong. */
@Tag("servers")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(OutputCaptureExtension.class)
class JobsOnMySqlTest {
    @AutoClose
    private final Shop shop = new Shop(Database.MYSQL);

    private String failureOf(String job, Consumer<Pieces> body) {
        Throwable failure = catchThrowable(() -> shop.verify(job, body, 1));
        assertThat(failure).isInstanceOf(AssertionError.class);
        return failure.getMessage();
    }

    @Test
    void theCheckNamesTheStepTheStatementAndTheLine() {
        assertThat(failureOf("unguarded", none -> shop.insert(shop.jdbc, 1)))
                .contains("is paused before step 1", "escaped: \"INSERT INTO invoice", "Shop.insert(Shop.java:");
        assertThat(failureOf("run-once", none -> shop.services.apart(() -> shop.insert(shop.jdbc, 1))))
                .contains("wrong effect", "escaped: \"INSERT INTO invoice", "Shop.insert(Shop.java:");
        assertThatThrownBy(() -> shop.verify("bill", none -> {})).hasMessageContainingAll("'bill'", "shop/run-once");
    }

    @Test
    void theCheckUsesTheSettingsOfTheAnnotation() {
        assertThat(failureOf("run-once", none -> shop.insert(shop.jdbc, 1)))
                .contains("The slot is lost", "Set missedRuns to CATCH_UP");
        assertThat(failureOf("one-attempt", none -> shop.insert(shop.jdbc, 1)))
                .contains("The slot is lost", "Raise attemptsMax");
    }

    @Test
    @Tag("long")
    void aJobOfTwentyStatementsPasses() {
        Integer[] customers = IntStream.range(0, 20).boxed().toArray(Integer[]::new);
        Consumer<Pieces> body = none -> IntStream.range(0, 20).forEach(customer -> shop.insert(shop.jdbc, customer));

        assertThat(shop.verify("jpa", body, customers).trials()).isGreaterThan(40);
    }

    @Test
    void readsAndDeclaredWritesMayLeaveTheFence() {
        Consumer<Pieces> body = pieces -> shop.services.reading(() -> {
            shop.billed();
            pieces.once("only", () -> {
                shop.services.apart(shop::billed);
                Unguarded.run(() -> shop.services.apart(() -> shop.insert(shop.jdbc, 9)));
                shop.insert(shop.jdbc, 1);
            });
        });

        shop.verify(
                "jpa-pieces",
                body,
                () -> assertThat(shop.billed()).containsOnlyOnce(1).contains(9));
    }

    /** Without the fence, a leader that is paused between its read and its write would bill again. */
    @Test
    void aTransactionBetweenPiecesIsFencedBeforeItsFirstRead() {
        Runnable billIfDue = () -> {
            if (shop.billed().isEmpty()) {
                shop.insert(shop.jdbc, 1);
            }
        };
        Consumer<Pieces> body = pieces -> shop.inTransaction("jpa", Propagation.REQUIRED, billIfDue);

        shop.verify("jpa-pieces", body, 1);
        assertThat(failureOf("unguarded", body)).contains("is paused before step 2");
    }

    @Test
    void aJobCannotEndItsTransaction() {
        ConnectionCallback<Boolean> commit = connection -> {
            connection.commit();
            return true;
        };
        assertThat(failureOf("jpa", none -> shop.jdbc.execute(commit))).contains("\"commit\"", "JobsOnMySqlTest.java");
        assertThat(failureOf("jpa", none -> shop.jdbc.batchUpdate("DELETE FROM invoice", "TRUNCATE invoice")))
                .contains("TRUNCATE invoice\"", "such as DELETE");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "analyze table invoice",
                "OPTIMIZE TABLE invoice",
                "CHECK TABLE invoice",
                "LOCK TABLES invoice WRITE",
                "/*!50000 truncate invoice */",
                "SELECT 1; COMMIT"
            })
    void aStatementThatCommitsIsRefusedBeforeItIsSent(String sql) {
        String failure = failureOf("jpa", none -> {
            shop.insert(shop.jdbc, 1);
            shop.jdbc.execute(sql);
        });

        assertThat(failure).contains(sql).containsPattern("would end the guarded transaction|it commits");
        assertThat(shop.billed()).isEmpty();
    }

    @Test
    void aProcedureThatCommitsIsLogged(CapturedOutput log) {
        shop.jdbc.execute("CREATE PROCEDURE harmless() DO 1");
        shop.jdbc.execute("CREATE PROCEDURE committing() COMMIT");

        assertThat(shop.run(
                        "jdbc",
                        none -> shop.inTransaction(
                                "jdbc", Propagation.NESTED, () -> shop.jdbc.execute("CALL harmless()"))))
                .isNull();
        assertThat(shop.run("jpa", none -> shop.jdbc.execute("CALL committing()")))
                .isNull();

        assertThat(log.getAll()).containsOnlyOnce("job-has-committed-early").contains("CALL committing()");

        assertThat(shop.run("jdbc", none -> {
                    shop.jdbc.execute("CALL committing()");
                    throw new IllegalStateException("no paper");
                }))
                .hasMessage("no paper");
        assertThat(log.getAll()).contains("job-has-committed-early job=jdbc ");
    }

    @Test
    void aQueryMayHaveTheCommentsAndEscapesOfMySql() {
        Runnable query = () -> shop.jdbc.queryForList("# who's due\nSELECT 'it\\'s; due'");
        Runnable write = () -> shop.jdbc.update("# it's\nDELETE FROM invoice # it's");

        assertThat(shop.run("jpa", none -> shop.services.apart(query))).isNull();
        assertThat(failureOf("jpa", none -> shop.services.apart(write))).contains("would commit apart");
    }

    @Test
    void theRemedyOfARefusalWorksForAServiceWithATransactionOfItsOwn() {
        Runnable service = () -> shop.services.apart(() -> shop.save(1));

        assertThat(failureOf("jpa", none -> service.run())).contains("a Pieces parameter", "outside pieces.once");
        assertThat(shop.run("jpa-pieces", pieces -> service.run())).isNull();
        assertThat(shop.billed()).containsExactly(1);
    }

    @Test
    void aLockWithoutAGuardWarnsOnceOfAnEarlierSnapshot(CapturedOutput log) {
        shop.inTransaction("jpa", Propagation.REQUIRED, () -> {
            shop.services.lockedOnly(shop::billed);
            shop.services.lockedOnly(shop::billed);
            shop.services.locked(1, shop::billed);
        });
        assertThat(log.getAll()).doesNotContain("read-before-lock");

        for (int call = 0; call < 2; call++) {
            shop.inTransaction("jpa", Propagation.REQUIRED, () -> {
                shop.billed();
                shop.services.lockedOnly(shop::billed);
            });
        }

        assertThat(log.getAll()).containsOnlyOnce("read-before-lock method=example.jobs.Shop$Services.lockedOnly");
    }

    @Test
    void misusedPiecesAreNamed() {
        Runnable nothing = () -> {};
        assertThat(failureOf("jpa-pieces", pieces -> IntStream.of(7, 7).forEach(id -> pieces.once("" + id, nothing))))
                .contains("'7'", "comes twice");
        assertThat(failureOf("jpa-pieces", pieces -> pieces.once("outer", () -> pieces.once("inner", nothing))))
                .contains("'inner'", "within another piece");
        assertThat(failureOf(
                        "jpa-pieces",
                        pieces -> shop.services.apart(() -> {
                            shop.save(1);
                            pieces.once("within", nothing);
                        })))
                .contains("make that transaction read-only");
        assertThat(failureOf("jpa-pieces", pieces -> pieces.once("x".repeat(151), nothing)))
                .contains("1 to 150");
        assertThat(failureOf(
                        "jpa-pieces",
                        pieces -> CompletableFuture.runAsync(
                                        () -> pieces.once("a", nothing), task -> new Thread(task).start())
                                .join()))
                .contains("not the thread of its run");
    }

    @Test
    void aRunGoesOnAfterAFailedPieceAndFailsAtItsEnd() {
        String failure = failureOf("jpa-pieces", pieces -> {
            assertThatThrownBy(() -> pieces.once("broken", () -> {
                        shop.insert(shop.jdbc, 2);
                        throw new IllegalStateException("no paper");
                    }))
                    .hasMessage("no paper");
            pieces.once("sound", () -> shop.save(1));
        });

        assertThat(failure).contains("1 of its pieces", "'broken'", "no paper");
        assertThat(shop.billed()).containsExactly(1);
    }

    @Test
    void anInterruptedRunBeginsNoFurtherPiece() {
        String failure = failureOf("jpa-pieces", pieces -> {
            Thread.currentThread().interrupt();
            pieces.once("late", () -> shop.save(1));
        });

        assertThat(failure).contains("the thread was interrupted");
        assertThat(shop.billed()).isEmpty();
    }

    private void withinRunOnce(Consumer<LockHandle> work) {
        shop.jdbc.update("DELETE FROM invoice");
        Elections elections = shop.context.getBean(Elections.class);
        try (LockHandle lock = elections.named("billing").lock().acquireAsync().join()) {
            Instant slot = Instant.ofEpochSecond(lock.term().token());
            shop.services.once(new Run(lock.term(), "bill", slot, 1, false), () -> work.accept(lock));
        }
    }

    @Test
    void workMayLeaveRunOnceWhileThatStreamsRows() {
        JdbcTemplate streaming = new JdbcTemplate(shop.jdbc.getDataSource());
        streaming.setFetchSize(Integer.MIN_VALUE);
        RowCallbackHandler bill = row -> shop.services.apart(() -> shop.save(1));

        withinRunOnce(lock -> streaming.query("SELECT 1 UNION SELECT 2", bill));

        assertThat(shop.billed()).containsExactly(1, 1);
    }

    @Test
    void workThatLeavesRunOnceIsLoggedOnce(CapturedOutput log) {
        withinRunOnce(lock -> {
            shop.services.reading(shop::billed);
            IntStream.of(1, 2).forEach(id -> shop.inTransaction("jpa", Propagation.REQUIRES_NEW, () -> shop.save(id)));
        });

        assertThat(shop.billed()).containsExactly(1, 2);
        assertThat(log.getAll())
                .containsOnlyOnce("work-leaves-fence")
                .contains("method=example.jobs.Shop.inTransaction");
    }

    @Test
    void workThatLeavesRunOnceIsRefusedAfterItsTermUnlessItIsDeclared() {
        assertThatThrownBy(() -> withinRunOnce(lock -> {
                    assertThatThrownBy(() -> shop.services.apart(() -> {
                                shop.save(1);
                                lock.close();
                            }))
                            .isInstanceOf(TermEndedException.class);
                    Unguarded.run(() -> shop.services.apart(() -> shop.save(9)));
                    shop.inTransaction("jpa", Propagation.NOT_SUPPORTED, () -> shop.insert(shop.jdbc, 2));
                }))
                .isInstanceOf(TermEndedException.class);

        assertThat(shop.billed()).containsExactly(9);
    }

    @Test
    void workThatLeavesRunOnceIsRefusedAfterItsSessionWasEnded() {
        CompletableFuture<Throwable> refusal = new CompletableFuture<>();
        assertThatThrownBy(() -> withinRunOnce(lock -> {
                    Long session = shop.jdbc.queryForObject("SELECT CONNECTION_ID()", Long.class);
                    refusal.complete(catchThrowable(() -> shop.services.apart(() -> {
                        shop.save(1);
                        shop.jdbc.execute("KILL " + session);
                    })));
                }))
                .isInstanceOf(RuntimeException.class);

        assertThat(refusal.join()).isInstanceOf(GuardException.class).hasMessageContaining("Services.apart");
        assertThat(shop.billed()).isEmpty();
    }
}
