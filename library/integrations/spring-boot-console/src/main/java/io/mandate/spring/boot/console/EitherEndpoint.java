package io.mandate.spring.boot.console;

import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;

/**
 * A placeholder for {@link ServletEndpoint} and {@link ReactiveEndpoint} in {@code @ConditionalOnAvailableEndpoint}.
 * The condition cannot name either of them, because the application may lack that web stack. This type must not be
 * nested in a configuration class: Spring would then load {@link Access}, which exists only since Spring Boot 3.4.
 */
@WebEndpoint(id = ApplicationConsole.ID, defaultAccess = Access.READ_ONLY)
interface EitherEndpoint {}
