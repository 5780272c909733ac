package com.example.micronaut;

import io.micronaut.context.ApplicationContext;
import io.micronaut.runtime.Micronaut;

/** Starts the application. It has no server, so it closes its context itself when the JVM ends. */
public final class BillingApplication {
    private BillingApplication() {}

    public static void main(String[] arguments) {
        ApplicationContext context = Micronaut.run(BillingApplication.class, arguments);
        Runtime.getRuntime().addShutdownHook(new Thread(context::close));
    }
}
