package example.stack;

import io.mandate.testkit.StoreProcess;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An instance of the {@link Shop} in a process of its own. */
final class ShopProcess implements AutoCloseable {
    /** A folder with Mandate's jars, which replace those of this build. */
    private static final @Nullable String LIBRARY = System.getProperty("library");

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    final StoreProcess process;
    private final int port = StoreProcess.freePort();

    /** @param folder has the file {@code settings.properties}, and the files that hold a job */
    ShopProcess(boolean hasMandate, String database, Path folder, String... settings) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                classPath(hasMandate),
                Shop.class.getName(),
                "--spring.config.location=classpath:shop.properties,file:" + folder.resolve("settings.properties"),
                "--spring.datasource.url=" + database,
                "--server.port=" + port,
                "--holds=" + folder));
        if (hasMandate) {
            command.add("--spring.flyway.locations=classpath:db/migration,classpath:META-INF/mandate/flyway/{vendor}");
        }
        command.addAll(List.of(settings));
        process = StoreProcess.start(directory -> command);
    }

    private static String classPath(boolean hasMandate) {
        String all = System.getProperty("java.class.path");
        if (hasMandate && LIBRARY == null) {
            return all;
        }
        Stream<String> others = Stream.of(all.split(File.pathSeparator)).filter(entry -> !isOfMandate(Path.of(entry)));
        return Stream.concat(others, hasMandate ? Stream.of(LIBRARY + File.separator + "*") : Stream.empty())
                .collect(Collectors.joining(File.pathSeparator));
    }

    private static boolean isOfMandate(Path entry) {
        return entry.getFileName().toString().startsWith("mandate-") || Files.isDirectory(entry.resolve("io/mandate"));
    }

    ShopProcess started() {
        process.await(
                "the shop starts", Duration.ofMinutes(5), () -> process.output().contains("Started Shop"));
        return this;
    }

    /** Returns the status and the body of the answer. */
    String request(String method, String path, boolean logsIn) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .header("Content-Type", "application/json")
                .timeout(Duration.ofMinutes(1));
        if (logsIn) {
            request.header(
                    "Authorization",
                    "Basic " + Base64.getEncoder().encodeToString("clerk:secret".getBytes(StandardCharsets.UTF_8)));
        }
        HttpResponse<String> response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + (logsIn ? " " + response.body() : "");
    }

    @Override
    public void close() throws IOException {
        System.out.println(process.output());
        process.close();
    }
}
