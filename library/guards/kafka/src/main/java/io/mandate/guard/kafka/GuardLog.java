package io.mandate.guard.kafka;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The logger of this package. It has the public class's name, because users set its level by that name. */
final class GuardLog {
    static final Logger LOG = LoggerFactory.getLogger("io.mandate.guard.kafka.KafkaGuard");

    private GuardLog() {}
}
