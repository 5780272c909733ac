package io.mandate.server.raft.host;

import io.mandate.server.log.LogDisk;
import io.mandate.server.log.LogFile;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;

/**
 * The disk of a member's log, whose fsyncs or reads can be made to hang. As with a real file, closing then waits too.
 */
final class HangingDisk {
    private volatile CompletableFuture<Void> resumed = CompletableFuture.completedFuture(null);
    private volatile String hanging = "force";

    void hang() {
        hang("force");
    }

    void hangReads() {
        hang("read");
    }

    private void hang(String method) {
        hanging = method;
        resumed = new CompletableFuture<>();
    }

    void resume() {
        resumed.complete(null);
    }

    LogDisk around(LogDisk disk) {
        return wrap(LogDisk.class, disk);
    }

    private <T> T wrap(Class<T> type, T real) {
        InvocationHandler calls = (proxy, method, arguments) -> {
            if (method.getName().equals(hanging) || method.getName().equals("close")) {
                resumed.join();
            }
            try {
                Object result = method.invoke(real, arguments);
                return result instanceof LogFile file ? wrap(LogFile.class, file) : result;
            } catch (InvocationTargetException failed) {
                throw failed.getCause();
            }
        };
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
    }
}
