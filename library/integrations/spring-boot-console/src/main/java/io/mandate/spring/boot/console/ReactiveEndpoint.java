package io.mandate.spring.boot.console;

import io.mandate.console.view.Fields;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.security.web.server.csrf.CsrfToken;
import org.springframework.util.MimeTypeUtils;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.ContextView;

/** The console as an actuator endpoint of a WebFlux application. */
@WebEndpoint(id = ApplicationConsole.ID, defaultAccess = Access.READ_ONLY)
class ReactiveEndpoint {
    private final ApplicationConsole console;

    ReactiveEndpoint(ApplicationConsole console) {
        this.console = console;
    }

    @ReadOperation(produces = MimeTypeUtils.ALL_VALUE)
    public Mono<WebEndpointResponse<Void>> read() {
        return serve(exchange -> console.read(exchange));
    }

    @ReadOperation(produces = MimeTypeUtils.ALL_VALUE)
    public Mono<WebEndpointResponse<Void>> part(@Selector(match = Selector.Match.ALL_REMAINING) String... part) {
        return serve(exchange -> console.part(exchange, part));
    }

    @WriteOperation
    public Mono<WebEndpointResponse<Void>> steer(String election, String name, String action) {
        return serve(exchange -> console.steer(exchange, election, name, action));
    }

    /**
     * Runs the handler, which may block, and writes its answer directly, so that the actuator has no body to encode.
     */
    private static Mono<WebEndpointResponse<Void>> serve(Function<Exchange, Answer> handler) {
        return Mono.deferContextual(context -> {
                    ServerWebExchange present = context.get(ServerWebExchange.class);
                    return write(handler.apply(exchange(present, context)), present.getResponse());
                })
                .subscribeOn(Schedulers.boundedElastic());
    }

    private static Mono<WebEndpointResponse<Void>> write(Answer answer, ServerHttpResponse response) {
        byte[] body = answer.body();
        response.setRawStatusCode(answer.status());
        answer.headers().forEach(response.getHeaders()::set);
        response.getHeaders().setContentLength(body.length);
        return response.writeWith(Mono.just(response.bufferFactory().wrap(body)))
                .thenReturn(new WebEndpointResponse<>(answer.status()));
    }

    private static Exchange exchange(ServerWebExchange present, ContextView context) {
        ServerHttpRequest request = present.getRequest();
        return new Exchange(
                request.getURI(),
                request.getHeaders()::getFirst,
                request.getQueryParams()::getFirst,
                () -> csrf(present.getAttribute("org.springframework.security.web.server.csrf.CsrfToken")),
                () -> Optional.ofNullable(request.getLocalAddress())
                                .map(InetSocketAddress::getAddress)
                                .filter(InetAddress::isLoopbackAddress)
                                .isPresent()
                        && present.getPrincipal().contextWrite(context).block() == null);
    }

    /**
     * Returns the CSRF header name and token, if any. Without Spring Security the attribute is null, so the token's
     * class is never loaded.
     */
    private static Fields csrf(@Nullable Mono<?> attribute) {
        return attribute != null && attribute.block() instanceof CsrfToken token
                ? new Fields().with("header", token.getHeaderName()).with("token", token.getToken())
                : new Fields();
    }
}
