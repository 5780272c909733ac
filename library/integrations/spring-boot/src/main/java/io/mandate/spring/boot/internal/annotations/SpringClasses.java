package io.mandate.spring.boot.internal.annotations;

/** Tells the framework's classes from the application's. */
public final class SpringClasses {
    private SpringClasses() {}

    /** Spring's sample applications, and all that began as a copy of one, are in its namespace too. */
    public static boolean include(Class<?> type) {
        return type.getName().startsWith("org.springframework.")
                && !type.getName().startsWith("org.springframework.samples.");
    }
}
