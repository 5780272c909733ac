package example.outbox;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.outbox.Delivery;
import io.mandate.outbox.Handler;
import io.mandate.outbox.Outbox;
import io.mandate.outbox.Payloads;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.sql.Statement;
import java.time.Duration;
import javax.sql.DataSource;
import tools.jackson.databind.json.JsonMapper;

/**
 * An instance in plain Java that freezes itself at the steps that the service names, and dies of a poisonous message.
 */
final class Worker {
    static final int THREADS = 8;

    record Charge(int invoice) {}

    record Receipt(int invoice) {}

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private Worker() {}

    static Outbox open(DataSource database, String service) {
        JsonMapper json = new JsonMapper();
        Outbox outbox = Outbox.on(database, new Payloads() {
                    @Override
                    public String write(Object payload) {
                        return json.writeValueAsString(payload);
                    }

                    @Override
                    public <T> T read(String text, Class<T> type) {
                        return json.readValue(text, type);
                    }
                })
                .lease(Duration.ofSeconds(3))
                .open();
        outbox.add(Handler.of(
                        "receipt",
                        Receipt.class,
                        (receipt, delivery) -> call(service + "/receipt/" + receipt.invoice, delivery))
                .withThreads(THREADS));
        return outbox.add(Handler.of("charge", Charge.class, (charge, delivery) -> {
                    String order = call(service + "/charge/" + charge.invoice, delivery);
                    obey(order, "after the call");
                    delivery.completeWith(transaction -> {
                        obey(order, "after the fence");
                        try (Statement statement = transaction.createStatement()) {
                            statement.execute("UPDATE invoice SET settled = settled + 1 WHERE id = " + charge.invoice);
                        }
                        outbox.send(transaction, new Receipt(charge.invoice));
                        obey(order, "before the commit");
                    });
                    obey(order, "after the commit");
                })
                .withThreads(THREADS));
    }

    private static String call(String address, Delivery delivery) throws IOException, InterruptedException {
        HttpResponse<String> answer = HTTP.send(
                HttpRequest.newBuilder(URI.create(address + "/" + delivery.idempotencyKey()))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        if (answer.statusCode() != 200) {
            throw new IOException("status " + answer.statusCode());
        } else if (answer.body().equals("die")) {
            Runtime.getRuntime().halt(1);
        }
        return answer.body();
    }

    private static void obey(String order, String step) throws IOException, InterruptedException {
        if (order.equals(step)) {
            new ProcessBuilder(
                            "kill",
                            "-STOP",
                            Long.toString(ProcessHandle.current().pid()))
                    .start()
                    .waitFor();
        }
    }

    /** The arguments are the addresses of the database and of the service. */
    public static void main(String[] arguments) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(arguments[0]);
        Outbox outbox = open(pool, arguments[1]);
        Runtime.getRuntime().addShutdownHook(new Thread(outbox::close));
        outbox.start();
        ProcessHandle.current().parent().orElseThrow().onExit().join();
    }
}
