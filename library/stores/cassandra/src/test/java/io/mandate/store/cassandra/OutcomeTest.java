package io.mandate.store.cassandra;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.datastax.oss.driver.api.core.NodeUnavailableException;
import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.ExecutionInfo;
import com.datastax.oss.driver.api.core.metadata.Node;
import io.mandate.election.store.StoreException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What a candidate may believe of an answer to a write. */
class OutcomeTest {
    private static final UUID VERSION = UUID.randomUUID();

    /** Returns these values from its methods. */
    private static <T> T fake(Class<T> type, Map<String, Object> values) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> values.get(method.getName())));
    }

    private static AsyncResultSet answer(boolean applied, Throwable... errorsOfOtherNodes) {
        ExecutionInfo info = fake(
                ExecutionInfo.class,
                Map.of(
                        "getErrors",
                        List.of(errorsOfOtherNodes).stream()
                                .map(error -> Map.entry(fake(Node.class, Map.of()), error))
                                .toList()));
        return fake(AsyncResultSet.class, Map.of("wasApplied", applied, "getExecutionInfo", info));
    }

    @Test
    void anAppliedWriteHasItsVersion() {
        assertThat(CassandraRecords.outcome(answer(true), VERSION)).contains(VERSION.toString());
        assertThat(CassandraRecords.outcome(answer(true, new IllegalStateException("down")), VERSION))
                .contains(VERSION.toString());
    }

    @Test
    void aWriteThatOneNodeRefusesIsRefused() {
        assertThat(CassandraRecords.outcome(answer(false), VERSION)).isEmpty();
    }

    @Test
    void aNodeWithoutAConnectionLeavesNoDoubt() {
        NodeUnavailableException unsent = new NodeUnavailableException(fake(Node.class, Map.of()));

        assertThat(CassandraRecords.outcome(answer(false, unsent), VERSION)).isEmpty();
    }

    /** The driver asks a second node if the first one finds too few replicas, also after it has begun to write. */
    @Test
    void aRefusalByASecondNodeLeavesTheOutcomeOpen() {
        assertThatThrownBy(() -> CassandraRecords.outcome(answer(false, new IllegalStateException("down")), VERSION))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("a second node after the first one had failed (down)");
    }
}
