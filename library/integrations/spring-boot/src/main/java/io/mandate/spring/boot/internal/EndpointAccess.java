package io.mandate.spring.boot.internal;

import org.springframework.core.env.Environment;

/** Reads the properties that allow the actions of an actuator endpoint, also where Spring Boot does not know them. */
public final class EndpointAccess {
    private EndpointAccess() {}

    public static boolean allowsActions(String endpoint, Environment environment) {
        String all = "unrestricted";
        String byDefault = environment.getProperty("management.endpoints.access.default", "read-only");
        return all.equalsIgnoreCase(environment.getProperty("management.endpoint." + endpoint + ".access", byDefault))
                && all.equalsIgnoreCase(environment.getProperty("management.endpoints.access.max-permitted", all));
    }
}
