package io.mandate.verify.programs;

import java.util.Map;
import org.springframework.boot.builder.SpringApplicationBuilder;

/** The properties that the Spring Boot applications share. */
public final class Applications {
    private Applications() {}

    public static SpringApplicationBuilder shop(String url, Class<?>... sources) {
        return new SpringApplicationBuilder(sources)
                .properties(
                        url.startsWith("jdbc:mysql:")
                                ? Map.of("mandate.store.jdbc.replication", "synchronous")
                                : Map.of())
                .properties("spring.application.name=shop", "spring.datasource.url=" + url)
                .properties("spring.main.banner-mode=off")
                .properties("mandate.ttl=" + Programs.TTL, "mandate.store.timeout=" + Programs.TIMEOUT);
    }
}
