package io.mandate.spring.boot.autoconfigure;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.EndpointWebExtension;

/**
 * Steers jobs over HTTP. It takes the place of {@link MandateEndpoint#steer} there, because by default Spring Boot
 * leaves the reason of a refusal out of its response.
 */
@EndpointWebExtension(endpoint = MandateEndpoint.class)
class MandateWebExtension {
    private final MandateEndpoint endpoint;

    MandateWebExtension(MandateEndpoint endpoint) {
        this.endpoint = endpoint;
    }

    @WriteOperation
    @SuppressWarnings("deprecation") // Spring Boot 3 knows an optional parameter only by Spring's own annotation.
    public WebEndpointResponse<Map<String, Object>> steer(
            @Selector String action,
            String election,
            String job,
            @org.springframework.lang.Nullable @Nullable String slot) {
        try {
            return new WebEndpointResponse<>(endpoint.steerSlot(action, election, job, slot));
        } catch (InvalidEndpointRequestException refused) {
            int status = WebEndpointResponse.STATUS_BAD_REQUEST;
            return new WebEndpointResponse<>(
                    Map.of("status", status, "error", "Bad Request", "message", refused.getReason()), status);
        }
    }
}
