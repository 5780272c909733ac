package io.mandate.verify.programs;

import io.mandate.spring.boot.CurrentTerm;
import io.mandate.spring.boot.WithLock;
import io.mandate.spring.boot.jdbc.TransactionalGuards;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/** A service that locks an article, passes its fence, and makes one atomic UPDATE. */
class Stock {
    private final JdbcTemplate jdbc;
    private final TransactionalGuards guards;

    Stock(JdbcTemplate jdbc, TransactionalGuards guards) {
        this.jdbc = jdbc;
        this.guards = guards;
        jdbc.execute("CREATE TABLE stock (taken int)");
        jdbc.execute("INSERT INTO stock VALUES (0)");
    }

    @WithLock(name = "stock", key = "#p0", timeout = "1m")
    @Transactional
    public void take(int article) {
        guards.of("stock-" + article).fence(CurrentTerm.get());
        jdbc.update("UPDATE stock SET taken = taken + 1");
    }
}
