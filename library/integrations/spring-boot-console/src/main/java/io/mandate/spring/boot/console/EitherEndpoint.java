package io.mandate.spring.boot.console;

import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;

/**
 * Stands for both endpoints in a condition, because an application may lack the classes of one. It must not be nested
 * in a configuration: Spring would then load {@link Access}, which Spring Boot has only since 3.4.
 */
@WebEndpoint(id = ApplicationConsole.ID, defaultAccess = Access.READ_ONLY)
interface EitherEndpoint {}
