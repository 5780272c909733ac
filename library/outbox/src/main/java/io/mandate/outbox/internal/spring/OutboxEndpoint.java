package io.mandate.outbox.internal.spring;

import io.mandate.outbox.OutboxAdmin;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.OperationResponseBody;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/** Shows the backlog and the dead messages in the actuator, and with unrestricted access retries or discards one. */
@Endpoint(id = "mandateoutbox", defaultAccess = Access.READ_ONLY)
class OutboxEndpoint {
    record Report(List<OutboxAdmin.Backlog> backlog, List<OutboxAdmin.DeadMessage> dead)
            implements OperationResponseBody {}

    enum Action {
        RETRY,
        /** Also after the day for which services keep keys. */
        RETRY_ANYWAY,
        DISCARD
    }

    private final OutboxAdmin admin;

    OutboxEndpoint(OutboxAdmin admin) {
        this.admin = admin;
    }

    @ReadOperation
    public Report report() {
        return new Report(admin.backlog(), admin.dead());
    }

    @WriteOperation
    public WebEndpointResponse<Map<String, String>> decide(@Selector String id, Action action) {
        try {
            if (action == Action.DISCARD) {
                admin.discard(id);
            } else {
                admin.retry(id, action == Action.RETRY_ANYWAY);
            }
            return new WebEndpointResponse<>(WebEndpointResponse.STATUS_NO_CONTENT);
        } catch (NoSuchElementException unknown) {
            return new WebEndpointResponse<>(
                    Map.of("message", String.valueOf(unknown.getMessage())), WebEndpointResponse.STATUS_NOT_FOUND);
        } catch (IllegalStateException late) {
            return new WebEndpointResponse<>(
                    Map.of("message", late.getMessage() + " by the action RETRY_ANYWAY"),
                    WebEndpointResponse.STATUS_BAD_REQUEST);
        }
    }
}
