package example.locks;

import io.mandate.election.store.Entry;
import io.mandate.spring.boot.WithLock;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.PausableStore;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** One instance of an application whose locked methods do what a test says. */
final class Branch implements AutoCloseable {
    @EnableAutoConfiguration
    @Import(Locks.class)
    static class Application {}

    static class Locks {
        @WithLock(name = "account", key = "#p0")
        public void alone(int key, Runnable work) {
            work.run();
        }

        @WithLock(name = "account", key = "#p0")
        @Transactional
        public void inTransaction(int key, Runnable work) {
            work.run();
        }

        @WithLock(name = "account", key = "#p0")
        @Transactional(isolation = Isolation.SERIALIZABLE)
        public void serializable(int key, Runnable work) {
            work.run();
        }

        @WithLock(name = "account", key = "#p0", guarded = false)
        @Transactional
        public void unguarded(int key, Runnable work) {
            work.run();
        }

        @WithLock(name = "brief", holdLimit = "1s")
        public void brief(Runnable work) {
            work.run();
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void apart(Runnable work) {
            work.run();
        }
    }

    final ConfigurableApplicationContext context;
    final Locks locks;
    final JdbcTemplate jdbc;
    final EntityManager entities;
    final PausableStore store;

    Branch(String url, InMemoryStore shared, Class<?>... more) {
        store = new PausableStore(shared.connect());
        context = new SpringApplicationBuilder(Application.class)
                .sources(more)
                .initializers((GenericApplicationContext beans) -> beans.registerBean(PausableStore.class, () -> store))
                .properties(
                        "spring.datasource.url=" + url,
                        "spring.datasource.hikari.minimum-idle=1",
                        "spring.application.name=bank",
                        "spring.jpa.hibernate.ddl-auto=update",
                        "mandate.ttl=2m",
                        "logging.level.root=off")
                .run();
        locks = context.getBean(Locks.class);
        jdbc = context.getBean(JdbcTemplate.class);
        entities = SharedEntityManagerCreator.createSharedEntityManager(context.getBean(EntityManagerFactory.class));
    }

    int balance(int id) {
        return jdbc.queryForObject("SELECT balance FROM account WHERE id = ?", int.class, id);
    }

    void store(int id, int balance) {
        jdbc.update("UPDATE account SET balance = ? WHERE id = ?", balance, id);
    }

    void add(int id, int amount) {
        store(id, balance(id) + amount);
    }

    void inTransaction(int isolation, Runnable work) {
        TransactionTemplate template = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
        template.setIsolationLevel(isolation);
        template.executeWithoutResult(status -> work.run());
    }

    /** Runs work with one persistence context, as a request does with open-in-view. */
    void inView(Runnable work) {
        EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
        try (EntityManager own = factory.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(own));
            work.run();
        } finally {
            TransactionSynchronizationManager.unbindResource(factory);
        }
    }

    /** Frees a lock behind the back of its holder, whose own clock still says that it has it. */
    void loseUnnoticed(int key, InMemoryStore shared) {
        store.pause();
        for (Entry held :
                shared.list("account/" + key + "/", 10).toCompletableFuture().join()) {
            shared.delete(held.key(), held.creation()).toCompletableFuture().join();
        }
    }

    @Override
    public void close() {
        store.resume();
        context.close();
    }
}
