package com.example.tenants;

import com.zaxxer.hikari.HikariDataSource;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

/**
 * Stands in for a payment service and a mail server. It notes their effects in tables, through a pool that is no bean,
 * so that no guard sees them.
 */
@Component
class OtherServices implements AutoCloseable {
    private static final long NETWORK_NANOS = 50_000_000;

    private final HikariDataSource pool = new HikariDataSource();
    private final JdbcTemplate outside = new JdbcTemplate(pool);

    OtherServices(@Value("${spring.datasource.url}") String url) {
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(2);
    }

    /** Charges once for each key, as a service with an Idempotency-Key header does. */
    void charge(String key, String tenant, long day) {
        try {
            send("INSERT INTO charge VALUES (?, ?, ?)", key, tenant, day);
        } catch (DuplicateKeyException repeated) {
            LoggerFactory.getLogger(OtherServices.class).info("The payment service knows the key {}", key);
        }
    }

    void mail(String tenant, long day) {
        send("INSERT INTO mail VALUES (?, ?)", tenant, day);
    }

    private void send(String effect, Object... values) {
        LockSupport.parkNanos(NETWORK_NANOS);
        outside.update(effect, values);
        LockSupport.parkNanos(NETWORK_NANOS);
    }

    @Override
    public void close() {
        pool.close();
    }
}
