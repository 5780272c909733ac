package io.mandate.verify.programs;

import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.PostLoad;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** Transactions at READ COMMITTED load JPA entities, and then call a locked service that fences. */
@EnableAutoConfiguration
class EntitiesBeforeLock {
    private static final AtomicInteger LOADS = new AtomicInteger();

    @Entity(name = "Basket")
    static class Basket {
        @Id
        int id;

        int cents;

        @OneToMany(mappedBy = "basket")
        List<Item> items = new ArrayList<>();
    }

    @Entity(name = "Item")
    static class Item {
        @Id
        int id;

        int wanted;

        @ManyToOne(fetch = FetchType.LAZY)
        @Nullable
        Basket basket;

        @PostLoad
        void count() {
            LOADS.incrementAndGet();
        }
    }

    /** A scan would also find the entities of other programs. */
    @Bean
    static PersistenceManagedTypes entities() {
        return PersistenceManagedTypes.of(Basket.class.getName(), Item.class.getName());
    }

    public static void main(String[] args) {
        try (ConfigurableApplicationContext context = Applications.shop(args[0], EntitiesBeforeLock.class, Stock.class)
                .properties("spring.jpa.hibernate.ddl-auto=create-only")
                .run()) {
            new Orders(context).run();
        }
    }

    private static final class Orders {
        private final JdbcTemplate jdbc;
        private final Stock stock;
        private final EntityManager entities;
        private final TransactionTemplate transaction;

        Orders(ApplicationContext context) {
            jdbc = context.getBean(JdbcTemplate.class);
            stock = context.getBean(Stock.class);
            entities =
                    SharedEntityManagerCreator.createSharedEntityManager(context.getBean(EntityManagerFactory.class));
            transaction = context.getBean(TransactionTemplate.class);
            transaction.setIsolationLevel(TransactionDefinition.ISOLATION_READ_COMMITTED);
        }

        void run() {
            print(
                    "items of a filtered fetch join",
                    () -> fenced(entities.createQuery(
                                            "from Basket b join fetch b.items i where i.wanted = 1", Basket.class)
                                    .getSingleResult())
                            .items
                            .size());
            print(
                    "a price that a native query has computed",
                    () -> fenced((Basket) entities.createNativeQuery(
                                            "SELECT id, cents - 10 AS cents FROM basket", Basket.class)
                                    .getSingleResult())
                            .cents);
            print("a price from before the own UPDATE", () -> fenced(after("UPDATE basket SET cents = 120")).cents);
            print("a price that is raised in SQL and in memory", () -> {
                Basket basket = after("UPDATE basket SET cents = cents + 1");
                basket.cents++;
                return fenced(basket).cents;
            });
            print(
                    "items from before the own INSERT",
                    () -> fenced(after("INSERT INTO item (id, basket_id, wanted) VALUES (3, 1, 1)"))
                            .items
                            .size());
            print(
                    "items from before the own DELETE",
                    () -> fenced(after("DELETE FROM item")).items.size());
            print("an item that a request without the lock has changed", () -> {
                Item item = entities.find(Item.class, 1);
                elsewhere(() -> jdbc.update("UPDATE item SET wanted = 7"));
                return fenced(item).wanted;
            });
            print("loads of two items through ten fences", () -> {
                LOADS.set(0);
                entities.createQuery("from Item", Item.class).getResultList();
                for (int article = 1; article <= 10; article++) {
                    stock.take(article);
                }
                return LOADS.get();
            });
            print("a price that another holder has changed", () -> {
                Basket basket = entities.find(Basket.class, 1);
                elsewhere(() -> transaction.executeWithoutResult(other -> {
                    stock.take(1);
                    jdbc.update("UPDATE basket SET cents = 150");
                }));
                return fenced(basket).cents;
            });
        }

        private void print(String what, IntSupplier order) {
            jdbc.batchUpdate(
                    "DELETE FROM item",
                    "DELETE FROM basket",
                    "INSERT INTO basket (id, cents) VALUES (1, 100)",
                    "INSERT INTO item (id, basket_id, wanted) VALUES (1, 1, 1), (2, 1, 0)");
            try {
                System.out.println(what + ": " + transaction.execute(status -> order.getAsInt()));
            } catch (ConcurrencyFailureException conflict) {
                System.out.println(what + ": a conflict");
            }
        }

        /** Loads the basket with its items, and then runs a statement. */
        private Basket after(String statement) {
            Basket basket = entities.createQuery("from Basket b join fetch b.items", Basket.class)
                    .getSingleResult();
            jdbc.update(statement);
            return basket;
        }

        private <T> T fenced(T loaded) {
            stock.take(1);
            return loaded;
        }

        private static void elsewhere(Runnable request) {
            CompletableFuture.runAsync(request).join();
        }
    }
}
