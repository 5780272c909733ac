package io.mandate.bench.billing;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.concurrent.CountDownLatch;

/** The work that each library runs. The table has no unique key, so only the library prevents a second invoice. */
final class Invoices {
    static final int CUSTOMERS = 60;
    static final String TABLE = "CREATE TABLE invoice (customer int, written timestamptz DEFAULT clock_timestamp())";

    /** What an instance prints before its first invoice. */
    static final String BEGUN = "begun";

    /** Holds the first invoice back until the other instance is ready. */
    static final CountDownLatch MAY_BILL = new CountDownLatch(1);

    /** What an instance prints when it has begun the invoice in which the fault strikes. */
    static final String INSIDE = "inside";

    private static final int CUSTOMER_OF_FAULT = 21;

    private Invoices() {}

    static void bill(Connection transaction, int customer) throws SQLException, InterruptedException {
        if (customer == 1) {
            System.out.println(BEGUN);
            MAY_BILL.await();
        } else if (customer == CUSTOMER_OF_FAULT) {
            System.out.println(INSIDE);
        }
        Thread.sleep(200);
        try (PreparedStatement insert = transaction.prepareStatement("INSERT INTO invoice (customer) VALUES (?)")) {
            insert.setInt(1, customer);
            insert.execute();
        }
    }
}
