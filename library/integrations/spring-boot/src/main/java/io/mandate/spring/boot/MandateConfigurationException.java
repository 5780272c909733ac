package io.mandate.spring.boot;

import org.springframework.util.StringUtils;

/**
 * Thrown when the application cannot start because a Mandate property or annotation is invalid. Spring Boot reports the
 * problem and the remedy without a stack trace.
 *
 * @apiNote For applications.
 */
public final class MandateConfigurationException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String problem;
    private final String remedy;

    /** Creates an exception from a problem and its remedy, each of which is a complete sentence. */
    public MandateConfigurationException(String problem, String remedy) {
        super(problem + " " + remedy);
        this.problem = problem;
        this.remedy = remedy;
    }

    /** Creates an exception whose cause is {@code refusal}, and whose problem is the message of that cause. */
    public MandateConfigurationException(Exception refusal, String remedy) {
        this(StringUtils.capitalize(String.valueOf(refusal.getMessage()).replaceFirst("\\.?$", ".")), remedy);
        initCause(refusal);
    }

    /** Returns the description of what is wrong. */
    public String problem() {
        return problem;
    }

    /** Returns the description of how to fix the problem. */
    public String remedy() {
        return remedy;
    }
}
