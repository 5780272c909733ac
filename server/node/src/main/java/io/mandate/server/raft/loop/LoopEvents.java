package io.mandate.server.raft.loop;

import io.mandate.server.files.DamagedFileException;
import io.mandate.server.log.FailedLogException;
import io.mandate.server.meter.Quoted;
import io.mandate.server.raft.IdentityException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Runs the events that change the state of a node's Raft groups strictly one at a time. An event that is raised during
 * another one is queued until that one is complete, so no code is re-entered. An event that throws may leave the state
 * half changed, so no event is handled after it. Confined to the node's loop.
 */
final class LoopEvents {
    private final Logger log;
    private final Consumer<String> onFailure;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private boolean handling;
    private boolean failed;

    /**
     * Creates the event runner of a node.
     *
     * @param log gets the line {@code node-failed}
     * @param onFailure is told the reason, once, if an event throws
     */
    LoopEvents(Logger log, Consumer<String> onFailure) {
        this.log = log;
        this.onFailure = onFailure;
    }

    /** Runs an event now or, if another event is running, queues it. After a failure the event is dropped. */
    void handle(Runnable event) {
        if (failed) {
            return;
        }
        waiting.add(event);
        if (handling) {
            return;
        }
        handling = true;
        try {
            for (Runnable next = waiting.poll(); next != null; next = waiting.poll()) {
                next.run();
            }
        } catch (FailedLogException | DamagedFileException | IdentityException | UncheckedIOException environment) {
            failed = true;
            log.error("node-failed cause={}", Quoted.of(environment.getMessage()));
            log.debug("node-failed", environment);
            onFailure.accept(String.valueOf(environment.getMessage()));
        } catch (RuntimeException | Error bug) {
            failed = true;
            log.error("node-failed", bug);
            onFailure.accept(bug.toString());
        } finally {
            handling = false;
        }
    }
}
