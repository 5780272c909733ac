package com.example.recipes;

import io.mandate.spring.boot.LeaderOnly;
import java.util.Map;
import java.util.UUID;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Moves the views of pages, which requests count in a hash of Redis, to the database. */
@Component
class ViewCounts {
    private final Inputs inputs;
    private final JdbcTemplate jdbc;
    private final StringRedisTemplate redis;

    ViewCounts(Inputs inputs, JdbcTemplate jdbc, StringRedisTemplate redis) {
        this.inputs = inputs;
        this.jdbc = jdbc;
        this.redis = redis;
    }

    @Scheduled(cron = "0 0 * * * *")
    @LeaderOnly
    void storeViews() {
        if (redis.hasKey("{views}")) {
            redis.rename("{views}", "{views}:" + UUID.randomUUID());
        }
        for (String key : redis.keys("{views}:*")) {
            Map<String, String> views = redis.<String, String>opsForHash().entries(key);
            inputs.processOnce(key, () -> views.forEach(this::add));
            redis.delete(key);
        }
    }

    private void add(String page, String views) {
        jdbc.update("UPDATE page SET views = views + ? WHERE name = ?", Long.parseLong(views), page);
    }
}
