package io.mandate.spring.boot.jdbc;

import io.mandate.election.spi.jdbc.Callers;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Warns of entities that Hibernate has loaded before a transaction's first fence. It answers later reads with them, and
 * no isolation level prevents that. This uses reflection, because JPA is optional.
 */
final class EarlierEntities {
    private static final Logger LOG = LoggerFactory.getLogger(EarlierEntities.class);
    private static final List<String> WAY_TO_COUNT =
            List.of("getEntityManager", "getDelegate", "getStatistics", "getEntityCount");

    /** The places that were logged. The application's code bounds their number. */
    private static final Set<String> LOGGED = ConcurrentHashMap.newKeySet();

    private EarlierEntities() {}

    static void warnIfAny() {
        if (TransactionSynchronizationManager.getResourceMap().values().stream()
                .noneMatch(EarlierEntities::hasEntities)) {
            return;
        }
        String method = Callers.inApplication();
        if (LOGGED.add(method)) {
            LOG.warn(
                    "entities-older-than-fence method={} consequence=\"they can lack writes of an earlier term\""
                            + " remedy=\"fence before loading them, refresh them, or give them a @Version\"",
                    method);
        }
    }

    private static boolean hasEntities(Object resource) {
        if (!resource.getClass().getName().startsWith("org.springframework.orm.")) {
            return false;
        }
        try {
            Object found = resource;
            for (String getter : WAY_TO_COUNT) {
                found = found == null
                        ? null
                        : found.getClass().getMethod(getter).invoke(found);
            }
            return found instanceof Integer count && count > 0;
        } catch (ReflectiveOperationException otherProvider) {
            return false;
        }
    }
}
