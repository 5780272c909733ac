package io.mandate.spring.boot.console;

import io.mandate.console.view.Fields;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.security.web.server.csrf.CsrfToken;
import org.springframework.util.MimeTypeUtils;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** The console as an actuator endpoint of a WebFlux application. */
@WebEndpoint(id = ApplicationConsole.ID, defaultAccess = Access.READ_ONLY)
class ReactiveEndpoint {
    private final ApplicationConsole console;

    ReactiveEndpoint(ApplicationConsole console) {
        this.console = console;
    }

    @ReadOperation(produces = MimeTypeUtils.ALL_VALUE)
    public Mono<WebEndpointResponse<byte[]>> read() {
        return blocking(exchange -> console.read(exchange));
    }

    @ReadOperation(produces = MimeTypeUtils.ALL_VALUE)
    public Mono<WebEndpointResponse<byte[]>> part(@Selector(match = Selector.Match.ALL_REMAINING) String... part) {
        return blocking(exchange -> console.part(exchange, part));
    }

    @WriteOperation
    public Mono<WebEndpointResponse<byte[]>> steer(String election, String name, String action) {
        return blocking(exchange -> console.steer(exchange, election, name, action));
    }

    private static <T> Mono<T> blocking(Function<Exchange, T> answer) {
        return Mono.deferContextual(context -> Mono.just(answer.apply(exchange(context.get(ServerWebExchange.class)))))
                .subscribeOn(Schedulers.boundedElastic());
    }

    private static Exchange exchange(ServerWebExchange present) {
        ServerHttpRequest request = present.getRequest();
        return new Exchange(
                request.getURI(),
                request.getHeaders()::getFirst,
                request.getQueryParams()::getFirst,
                () -> csrf(present.getAttribute("org.springframework.security.web.server.csrf.CsrfToken")),
                present.getResponse().getHeaders()::set);
    }

    /** Without Spring Security the attribute is null, and its class is not loaded. */
    private static Fields csrf(@Nullable Mono<?> attribute) {
        return attribute != null && attribute.block() instanceof CsrfToken token
                ? new Fields().with("header", token.getHeaderName()).with("token", token.getToken())
                : new Fields();
    }
}
