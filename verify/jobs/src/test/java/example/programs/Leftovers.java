package example.programs;

import static io.mandate.testkit.Eventually.eventually;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The work that a run leaves behind, which is held back until the test lets it go on. A <em>task</em> belongs to the
 * run, so a hand-over waits for it. A <em>routine</em> repeats, and belongs to no run, so nothing may wait for it.
 */
final class Leftovers {
    final Gate tasks = new Gate();
    final Gate routines = new Gate();

    static final class Gate {
        private final CompletableFuture<Boolean> opened = new CompletableFuture<>();
        private final List<CompletableFuture<String>> results = new CopyOnWriteArrayList<>();

        /** Returns work that waits for this gate, and whose result or exception the test will ask for. */
        Runnable behind(String name, Callable<?> work) {
            return recorded(name, () -> {
                await();
                return work.call();
            });
        }

        /** As {@link #behind}, for work that waits by itself. */
        Runnable recorded(String name, Callable<?> work) {
            CompletableFuture<String> result = new CompletableFuture<>();
            results.add(result);
            return () -> result.complete(Instance.resultOf(name, work));
        }

        void await() {
            opened.join();
        }

        boolean isOpen() {
            return opened.isDone();
        }

        void open() {
            opened.complete(true);
        }

        boolean isEmpty() {
            return results.isEmpty();
        }

        /** Opens the gate, and returns the results in the order in which the run has given the work. */
        List<String> finish() {
            open();
            eventually(
                    "all that the run has left behind has ended",
                    () -> results.stream().allMatch(CompletableFuture::isDone));
            return results.stream().map(CompletableFuture::join).toList();
        }
    }
}
