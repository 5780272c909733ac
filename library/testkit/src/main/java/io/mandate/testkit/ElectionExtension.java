package io.mandate.testkit;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * A JUnit extension that injects an in-memory store into test methods. A {@link MandateStore} parameter receives the
 * store itself, to which several simulated processes can connect. A {@link PausableStore} parameter receives one
 * connection to that store. Each test gets a new store, which is closed after the test.
 *
 * <pre>{@code
 * @ExtendWith(ElectionExtension.class)
 * class InvoicesTest {
 *     @Test
 *     void aPausedLeaderWritesNothing(MandateStore store) throws Exception {
 *         PausableStore first = store.connect();
 *         try (Election one = Election.on(first).name("billing").ttl(Duration.ofMillis(500)).join();
 *                 Election two = Election.on(store.connect()).name("billing").ttl(Duration.ofMillis(500)).join()) {
 *             Leadership old = one.lead().get(10, SECONDS);
 *             first.pause();
 *             Leadership next = two.lead().get(10, SECONDS);
 *             invoices.write(next.term(), "2026-11");
 *             assertThrows(TermEndedException.class, () -> invoices.write(old.term(), "2026-10"));
 *             next.close();
 *             first.resume();
 *             old.close();
 *         }
 *     }
 * }
 * }</pre>
 *
 * @apiNote For applications.
 */
public final class ElectionExtension implements ParameterResolver {
    private static final ExtensionContext.Namespace NAMESPACE =
            ExtensionContext.Namespace.create(ElectionExtension.class);

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext test) {
        Class<?> type = parameter.getParameter().getType();
        return type == MandateStore.class || type == PausableStore.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext test) {
        ExtensionContext.Store kept = test.getStore(NAMESPACE);
        MandateStore store = kept.get(MandateStore.class, MandateStore.class);
        if (store == null) {
            store = new MandateStore();
            // JUnit closes what is kept in the context of a test when the test ends.
            kept.put(MandateStore.class, store);
        }
        return parameter.getParameter().getType() == MandateStore.class ? store : store.connect();
    }
}
