package io.mandate.cli.election;

import io.mandate.cli.arguments.DurationConverter;
import java.time.Duration;
import picocli.CommandLine.Option;

/** How long the store of an election may take to answer. */
final class RequestTimeout {
    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            defaultValue = "2s",
            description = "Timeout of one request to the store (${DEFAULT-VALUE}).")
    Duration duration;
}
