package io.mandate.guard.kafka;

import org.slf4j.LoggerFactory;
import org.slf4j.Logger;
/** The logger of this package. It has the public class's name, because users set its level by that name. */
final class GuardLog {
    static final Logger LOG = LoggerFactory.getLogger("io.mandate.guard.kafka.KafkaGuard");

    private GuardLog() {}
}
