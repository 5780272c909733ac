package io.mandate.spring.boot.autoconfigure;

import io.mandate.spring.boot.MandateConfigurationException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/**
 * Makes Spring Boot report a {@link MandateConfigurationException} at startup as a problem and a remedy, instead of a
 * stack trace.
 */
final class MandateFailureAnalyzer extends AbstractFailureAnalyzer<MandateConfigurationException> {
    @Override
    protected FailureAnalysis analyze(Throwable failure, MandateConfigurationException cause) {
        return new FailureAnalysis(cause.problem(), cause.remedy(), cause);
    }
}
