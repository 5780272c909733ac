package com.example.recipes;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

/** Remembers which inputs were processed. */
@Component
class Inputs {
    private final JdbcTemplate jdbc;

    Inputs(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    @Transactional
    void processOnce(String id, Runnable work) {
        if (jdbc.queryForList("SELECT id FROM processed_input WHERE id = ?", id).isEmpty()) {
            jdbc.update("INSERT INTO processed_input (id) VALUES (?)", id);
            work.run();
        }
    }
}
