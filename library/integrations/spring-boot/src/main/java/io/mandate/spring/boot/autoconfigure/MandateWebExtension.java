package io.mandate.spring.boot.autoconfigure;

import io.mandate.election.store.StoreException;
import java.util.Map;
import java.util.concurrent.CompletionException;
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
            return error(WebEndpointResponse.STATUS_BAD_REQUEST, "Bad Request", refused.getReason());
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof StoreException store) {
                return error(
                        WebEndpointResponse.STATUS_INTERNAL_SERVER_ERROR,
                        "Internal Server Error",
                        "the request may or may not have taken effect: " + store.getMessage());
            }
            throw failed;
        }
    }

    private static WebEndpointResponse<Map<String, Object>> error(int status, String error, String message) {
        return new WebEndpointResponse<>(Map.of("status", status, "error", error, "message", message), status);
    }
}
