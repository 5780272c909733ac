package io.mandate.store.mongodb;

import com.mongodb.client.ClientSession;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Objects;
import java.util.Set;

/**
 * Wraps the {@link ClientSession} that guarded work receives, so that the work cannot commit, abort or close it. Any
 * write after such a call would run outside the guard's transaction, unprotected by the fence.
 */
final class LentSession {
    private static final Set<String> REFUSED =
            Set.of("startTransaction", "commitTransaction", "abortTransaction", "withTransaction", "close");

    private LentSession() {}

    static ClientSession of(ClientSession session) {
        Class<?>[] interfaces = {ClientSession.class};
        return (ClientSession) Proxy.newProxyInstance(
                ClientSession.class.getClassLoader(), interfaces, (lent, method, arguments) -> {
                    if (REFUSED.contains(method.getName())) {
                        throw new IllegalStateException("guarded work must not call " + method.getName()
                                + " on its session: return to commit, and throw to abort");
                    }
                    try {
                        return method.invoke(session, arguments);
                    } catch (InvocationTargetException failed) {
                        throw Objects.requireNonNullElse(failed.getCause(), failed);
                    }
                });
    }
}
