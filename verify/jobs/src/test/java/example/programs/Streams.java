package example.programs;

import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.jdbc.core.simple.JdbcClient;

/** The moves that read a stream. Each closes its stream before the end, and then writes. */
final class Streams {
    private static final String IDS = "SELECT id FROM customer ORDER BY id";

    private Streams() {}

    static Object ofTemplate(Instance app) {
        return readAndWrite(app, app.jdbc.queryForStream(IDS, (row, index) -> row.getInt(1)));
    }

    static Object ofClient(Instance app) {
        return readAndWrite(app, JdbcClient.create(app.jdbc).sql(IDS).query(Integer.class).stream());
    }

    static Object ofJpa(Instance app, EntityManager entities) {
        return readAndWrite(
                app,
                entities.createQuery("SELECT c FROM customer c ORDER BY c.id", Customer.class)
                        .getResultStream()
                        .map(customer -> customer.id));
    }

    /** Outside a transaction, Spring's shared entity manager has no streams. */
    static Object ofOwnEntityManager(Instance app) {
        try (EntityManager own = app.context.getBean(EntityManagerFactory.class).createEntityManager()) {
            return ofJpa(app, own);
        }
    }

    private static Object readAndWrite(Instance app, Stream<Integer> ids) {
        List<Integer> read;
        try (ids) {
            read = ids.limit(2).toList();
        }
        return app.note(app.jdbc, "streamed " + read);
    }
}
