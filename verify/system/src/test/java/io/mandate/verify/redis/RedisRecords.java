package io.mandate.verify.redis;

import io.mandate.election.store.StoreException;
import io.mandate.election.store.records.CasGuarantees;
import io.mandate.election.store.records.CasStore;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Records in hashes of Redis, as good as Redis allows: a script, which Redis runs alone, compares and writes. Blocks,
 * which is enough for a test. Thread-safe.
 */
final class RedisRecords implements CasStore {
    private static final String COMPARE_AND_SET = """
            if (redis.call('HGET', KEYS[1], 'version') or '') ~= ARGV[1] then return 0 end
            redis.call('HSET', KEYS[1], 'version', ARGV[2], 'content', ARGV[3])
            return 1""";

    private final Socket socket;
    private final InputStream answers;

    RedisRecords(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        answers = new BufferedInputStream(socket.getInputStream());
    }

    /** What Redis would have to promise, and does not keep. */
    @Override
    public CasGuarantees guarantees() {
        return CasGuarantees.of("Redis", true);
    }

    @Override
    public CompletionStage<VersionedRecord> read(String name) {
        return answer(() -> {
            List<String> found = send("HMGET", name, "content", "version");
            return new VersionedRecord(found.get(0), found.get(1));
        });
    }

    @Override
    public CompletionStage<Optional<String>> compareAndSet(
            String name, String expectedVersion, String content, String summary) {
        String version = UUID.randomUUID().toString();
        return answer(() -> send("EVAL", COMPARE_AND_SET, "1", name, expectedVersion, version, content)
                        .equals(List.of("1"))
                ? Optional.of(version)
                : Optional.empty());
    }

    private static <A> CompletionStage<A> answer(Supplier<A> request) {
        try {
            return CompletableFuture.completedFuture(request.get());
        } catch (UncheckedIOException lost) {
            return CompletableFuture.failedFuture(new StoreException("Redis does not answer: see its log", lost));
        }
    }

    /** Sends a command in Redis' protocol, RESP. */
    synchronized List<String> send(String... command) {
        try {
            ByteArrayOutputStream request = new ByteArrayOutputStream();
            request.writeBytes(("*" + command.length + "\r\n").getBytes(StandardCharsets.UTF_8));
            for (String word : command) {
                byte[] bytes = word.getBytes(StandardCharsets.UTF_8);
                request.writeBytes(("$" + bytes.length + "\r\n").getBytes(StandardCharsets.UTF_8));
                request.writeBytes(bytes);
                request.writeBytes("\r\n".getBytes(StandardCharsets.UTF_8));
            }
            socket.getOutputStream().write(request.toByteArray());
            List<String> answer = new ArrayList<>();
            receive(answer);
            return answer;
        } catch (IOException lost) {
            throw new UncheckedIOException(lost);
        }
    }

    /** Adds the texts of an answer; what is missing in Redis is an empty text. */
    private void receive(List<String> texts) throws IOException {
        String head = line();
        String rest = head.substring(1);
        switch (head.charAt(0)) {
            case '*' -> {
                for (int left = Integer.parseInt(rest); left > 0; left--) {
                    receive(texts);
                }
            }
            case '$' -> {
                int length = Integer.parseInt(rest);
                texts.add(length < 0 ? "" : new String(answers.readNBytes(length), StandardCharsets.UTF_8));
                answers.skipNBytes(length < 0 ? 0 : 2);
            }
            case '-' -> throw new IOException(rest);
            default -> texts.add(rest);
        }
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = answers.read(); next != '\n'; next = answers.read()) {
            if (next < 0) {
                throw new IOException("the server has closed the connection");
            }
            line.append((char) next);
        }
        return line.substring(0, line.length() - 1);
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException closedAnyway) {
            throw new UncheckedIOException(closedAnyway);
        }
    }
}
