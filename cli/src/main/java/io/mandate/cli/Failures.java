package io.mandate.cli;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.exit.FetchException;
import io.mandate.cli.exit.NodeException;
import io.mandate.cli.exit.SettingException;
import io.mandate.cli.logging.Logging;
import io.mandate.cli.output.Terminal;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.store.StoreException;
import io.mandate.server.memory.MemoryBudget;
import java.io.PrintWriter;
import java.lang.reflect.InvocationTargetException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** Reports the failure of a command in one line, with the exit code of its kind. */
final class Failures {
    private static final String DEBUG = "MANDATE_DEBUG";

    private Failures() {}

    static int explain(Throwable failure, PrintWriter err) {
        Throwable cause = unwrapped(failure);
        err.println(Logging.line("fatal", prefix(), line(cause).replaceAll("\\s*\\R\\s*", "; ")));
        if (isDebugged()) {
            failure.printStackTrace(err);
        }
        err.flush();
        return exitCode(cause);
    }

    /** Returns the prefix of an error line, which is red on a terminal. */
    static String prefix() {
        return Terminal.ERROR.paint(Terminal.Style.RED, "mandate:") + " ";
    }

    /** Whether stack traces are wanted. */
    static boolean isDebugged() {
        return !System.getenv().getOrDefault(DEBUG, "").isBlank();
    }

    private static String line(Throwable failure) {
        return switch (failure) {
            case SettingException _, NodeException _, FetchException _, GuardException _, StoreException _ ->
                String.valueOf(failure.getMessage());
            case OutOfMemoryError _ -> {
                long heapBytes = Runtime.getRuntime().maxMemory();
                yield "the heap of " + (heapBytes >> 20) + " MB is too small: try " + MemoryBudget.optionFor(heapBytes);
            }
            case StatusRuntimeException refused ->
                refused.getStatus().getCode() + ": " + refused.getStatus().getDescription()
                        + (String.valueOf(refused.getMessage()).endsWith("user name is empty")
                                ? " (log in with --user, or --cert)"
                                : "");
            default -> "unexpected failure, which should be reported: " + failure + " (" + DEBUG + "=1 shows where)";
        };
    }

    private static int exitCode(Throwable failure) {
        return switch (failure) {
            case SettingException _ -> ExitCode.USAGE;
            case StaleTokenException _ -> ExitCode.STALE;
            // A key that does not exist is an empty answer, so "not found" always refers to a lease or a member.
            case StatusRuntimeException refused
            when refused.getStatus().getCode() == Status.Code.NOT_FOUND -> ExitCode.NO;
            default -> ExitCode.FAILED;
        };
    }

    private static Throwable unwrapped(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null
                && (cause instanceof ExecutionException
                        || cause instanceof CompletionException
                        || cause instanceof InvocationTargetException)) {
            cause = cause.getCause();
        }
        return cause;
    }
}
