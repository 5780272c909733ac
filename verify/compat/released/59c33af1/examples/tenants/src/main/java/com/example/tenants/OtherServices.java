package com.example.tenants;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.election.job.NothingSentException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.CannotGetJdbcConnectionException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.stereotype.Component;

/**
 * Stands in for a payment service and a mail server. It notes their effects in tables, through data sources that are no
 * beans, so that no guard sees them.
 */
@Component
class OtherServices implements AutoCloseable {
    private static final long NETWORK_NANOS = 50_000_000;

    private final HikariDataSource pool = new HikariDataSource();
    private final JdbcTemplate paymentService = new JdbcTemplate(pool);
    private final JdbcTemplate mailServer;

    OtherServices(
            @Value("${spring.datasource.url}") String url,
            @Value("${billing.mail-server}") String mailUrl,
            @Value("${billing.timeout}") Duration timeout) {
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(2);
        paymentService.setQueryTimeout((int) timeout.toSeconds());
        mailServer = new JdbcTemplate(new DriverManagerDataSource(mailUrl));
        mailServer.setQueryTimeout((int) timeout.toSeconds());
    }

    /** Charges once for each key, as a service with an Idempotency-Key header does. */
    void charge(String key, String tenant, long day) {
        try {
            send(paymentService, "INSERT INTO charge VALUES (?, ?, ?)", key, tenant, day);
        } catch (DuplicateKeyException repeated) {
            LoggerFactory.getLogger(OtherServices.class).info("The payment service knows the key {}", key);
        }
    }

    /**
     * Sends a mail over a connection of its own. Only a failure to connect proves that nothing was sent. After any
     * other failure, such as a timeout, the mail may be on its way, and must not be sent again.
     */
    void mail(String tenant, long day) {
        try {
            send(mailServer, "INSERT INTO mail VALUES (?, ?)", tenant, day);
        } catch (CannotGetJdbcConnectionException refused) {
            throw new NothingSentException(refused);
        }
    }

    private static void send(JdbcTemplate service, String effect, Object... values) {
        LockSupport.parkNanos(NETWORK_NANOS);
        service.update(effect, values);
        LockSupport.parkNanos(NETWORK_NANOS);
    }

    @Override
    public void close() {
        pool.close();
    }
}
