package com.example.tenants;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** Run {@link SetUp} once, and then start as many instances as you like, on PostgreSQL or MySQL. */
@SpringBootApplication
public class TenantsApplication {
    public static void main(String[] arguments) {
        SpringApplication.run(TenantsApplication.class, arguments);
    }
}
