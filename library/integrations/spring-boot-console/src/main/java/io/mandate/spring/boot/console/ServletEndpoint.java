package io.mandate.spring.boot.console;

import io.mandate.console.view.Fields;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.http.server.ServletServerHttpRequest;
import org.springframework.security.web.csrf.CsrfToken;
import org.springframework.util.MimeTypeUtils;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/** The console as an actuator endpoint of a servlet application. */
@WebEndpoint(id = ApplicationConsole.ID, defaultAccess = Access.READ_ONLY)
class ServletEndpoint {
    private final ApplicationConsole console;

    ServletEndpoint(ApplicationConsole console) {
        this.console = console;
    }

    @ReadOperation(produces = MimeTypeUtils.ALL_VALUE)
    public WebEndpointResponse<Void> read() {
        return serve(console::read);
    }

    @ReadOperation(produces = MimeTypeUtils.ALL_VALUE)
    public WebEndpointResponse<Void> part(@Selector(match = Selector.Match.ALL_REMAINING) String... part) {
        return serve(exchange -> console.part(exchange, part));
    }

    @WriteOperation
    public WebEndpointResponse<Void> steer(String election, String name, String action) {
        return serve(exchange -> console.steer(exchange, election, name, action));
    }

    /** Runs the handler, and writes its answer directly, so that the actuator has no body to convert. */
    private static WebEndpointResponse<Void> serve(Function<Exchange, Answer> handler) {
        ServletRequestAttributes present = (ServletRequestAttributes) RequestContextHolder.currentRequestAttributes();
        Answer answer = handler.apply(exchange(present.getRequest()));
        HttpServletResponse response = Objects.requireNonNull(present.getResponse());
        byte[] body = answer.body();
        response.setStatus(answer.status());
        answer.headers().forEach(response::setHeader);
        response.setContentLength(body.length);
        try {
            response.getOutputStream().write(body);
            response.flushBuffer();
        } catch (IOException disconnected) {
            // Ignore the failure: the browser has disconnected, so nobody would read the answer.
        }
        return new WebEndpointResponse<>(answer.status());
    }

    private static Exchange exchange(HttpServletRequest request) {
        return new Exchange(
                new ServletServerHttpRequest(request).getURI(),
                request::getHeader,
                request::getParameter,
                () -> csrf(request.getAttribute("org.springframework.security.web.csrf.CsrfToken")),
                () -> request.getUserPrincipal() == null && isLoopback(request.getLocalAddr()));
    }

    private static boolean isLoopback(@Nullable String address) {
        return address != null && (address.startsWith("127.") || address.matches("\\[?[0:]+1]?"));
    }

    /**
     * Returns the CSRF header name and token, if any. Without Spring Security the attribute is null, so the token's
     * class is never loaded.
     */
    private static Fields csrf(@Nullable Object attribute) {
        if (attribute == null) {
            return new Fields();
        }
        CsrfToken token = (CsrfToken) attribute;
        return new Fields().with("header", token.getHeaderName()).with("token", token.getToken());
    }
}
