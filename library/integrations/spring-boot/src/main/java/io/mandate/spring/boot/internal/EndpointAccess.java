package io.mandate.spring.boot.internal;

import org.springframework.core.env.Environment;

/**
 * Decides from the {@code management.*} access properties whether an actuator endpoint may perform write operations. It
 * reads the properties itself, because Spring Boot supports them only since 3.4.
 */
public final class EndpointAccess {
    private EndpointAccess() {}

    public static boolean allowsActions(String endpoint, Environment environment) {
        String all = "unrestricted";
        String byDefault = environment.getProperty("management.endpoints.access.default", "read-only");
        return all.equalsIgnoreCase(environment.getProperty("management.endpoint." + endpoint + ".access", byDefault))
                && all.equalsIgnoreCase(environment.getProperty("management.endpoints.access.max-permitted", all));
    }
}
