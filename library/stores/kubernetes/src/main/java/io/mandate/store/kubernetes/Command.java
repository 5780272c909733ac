package io.mandate.store.kubernetes;

import io.mandate.store.support.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Runs programs that print JSON. */
final class Command {
    /** A program that asks a cloud may take some seconds. */
    private static final long SECONDS_MAX = 30;

    private Command() {}

    /**
     * Waits for a program, and returns what it has printed.
     *
     * @param environment in addition to that of this process
     * @throws IllegalStateException if it does not exist, fails, prints no JSON, or takes longer than 30 s
     */
    static Json run(List<String> command, Map<String, String> environment) {
        String program = command.get(0);
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().putAll(environment);
        try {
            Process process = builder.start();
            process.getOutputStream().close();
            CompletableFuture.delayedExecutor(SECONDS_MAX, TimeUnit.SECONDS).execute(process::destroyForcibly);
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            String errors = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
            int exitCode = process.waitFor();
            if (exitCode != 0) {
                throw new IllegalStateException(
                        program + " has failed with exit code " + exitCode + ": " + errors.strip());
            }
            return Json.parse(output);
        } catch (IOException missing) {
            throw new IllegalStateException(program + " cannot be run: put it on the PATH of this process", missing);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for " + program, interrupted);
        } catch (IllegalArgumentException noJson) {
            throw new IllegalStateException(program + " has printed no JSON: " + noJson.getMessage(), noJson);
        }
    }
}
