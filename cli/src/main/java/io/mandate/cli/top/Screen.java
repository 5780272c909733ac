package io.mandate.cli.top;

import io.mandate.cli.output.Terminal;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The terminal on which {@code mandate top} draws its frames. It uses {@code stty} to read the terminal's size and to
 * get single key presses. Without that program it assumes 80 by 24 characters, and only Ctrl-C ends the command. The
 * last frame stays on the screen.
 */
public final class Screen implements AutoCloseable {
    /** How long a node that hangs may delay a frame. */
    public static final Duration SAMPLE_TIMEOUT = Duration.ofSeconds(1);

    private static final File DEVICE = new File("/dev/tty");
    private static final String HOME = "\u001b[H";
    private static final String CLEAR_BELOW = "\u001b[J";

    private final PrintWriter out;
    private final CountDownLatch quit = new CountDownLatch(1);
    private final AtomicReference<@Nullable String> savedModes = new AtomicReference<>();

    public Screen(PrintWriter out) {
        this.out = out;
    }

    /** Empties the screen, and takes keys as they are typed. */
    public void open() {
        out.print(Terminal.CLEAR_SCREEN);
        stty("-g").ifPresent(modes -> {
            savedModes.set(modes);
            Runtime.getRuntime().addShutdownHook(new Thread(this::close, "terminal-modes"));
            takeKeys();
            Thread keys = new Thread(this::readKeys, "keys");
            keys.setDaemon(true);
            keys.start();
        });
    }

    /**
     * Makes the terminal deliver each key at once, without an echo. This is repeated for each frame, because a shell
     * resets the terminal's modes when the command is suspended.
     */
    private synchronized void takeKeys() {
        if (savedModes.get() != null) {
            stty("-icanon", "-echo", "min", "1");
        }
    }

    private void readKeys() {
        try (InputStream keys = new FileInputStream(DEVICE)) {
            int key;
            do {
                key = keys.read();
            } while (key >= 0 && key != 'q');
        } catch (IOException hungUp) {
            // The terminal has hung up, so quit.
        }
        quit.countDown();
    }

    /** Waits for the given pause. Returns true as soon as the user quits, and false when the pause is over. */
    public boolean awaitQuit(Duration pause) throws InterruptedException {
        return quit.await(pause.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Draws over the last frame, in the size that the terminal has now. */
    public void draw(Frame frame) {
        takeKeys();
        String[] size = stty("size")
                .filter(text -> text.matches("[1-9]\\d{0,4} [1-9]\\d{0,4}"))
                .orElse("24 80")
                .split(" ", 2);
        out.print(frame.lines(Integer.parseInt(size[1])).stream()
                .limit(Integer.parseInt(size[0]) - 1L)
                .map(line -> Terminal.CLEAR_LINE + line + "\n")
                .collect(Collectors.joining("", HOME, CLEAR_BELOW)));
        out.flush();
    }

    private static Optional<String> stty(String... arguments) {
        ProcessBuilder stty =
                new ProcessBuilder("stty").redirectInput(DEVICE).redirectError(ProcessBuilder.Redirect.DISCARD);
        stty.command().addAll(List.of(arguments));
        try (InputStream printed = stty.start().getInputStream()) {
            return Optional.of(new String(printed.readAllBytes(), StandardCharsets.UTF_8).strip())
                    .filter(text -> !text.isEmpty());
        } catch (IOException missing) {
            return Optional.empty();
        }
    }

    /** Gives the terminal its modes back. Idempotent. */
    @Override
    public synchronized void close() {
        String modes = savedModes.getAndSet(null);
        if (modes != null) {
            stty(modes);
        }
    }
}
