package io.mandate.election.internal.run;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class KeptConnectionTest {
    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aBorrowerAsksThePoolWhileTheConnectionOfAnotherThreadIsSilent() throws Exception {
        DataSource pool = (DataSource) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {DataSource.class}, (_, _, _) -> null);
        CompletableFuture<Boolean> isClosing = new CompletableFuture<>();
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        Thread.startVirtualThread(() -> new KeptConnection(pool) {
                    @Override
                    protected void close() {
                        isClosing.complete(true);
                        answer.join();
                    }
                }.keep())
                .join();

        try {
            assertThatThrownBy(() -> KeptConnection.borrow(pool, () -> {
                        isClosing.join();
                        throw new SQLException("the pool was asked");
                    }))
                    .hasMessage("the pool was asked");
        } finally {
            answer.complete(true);
        }
    }
}
