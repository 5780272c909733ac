package io.mandate.formats.stores;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Fixtures in JSON that a person can read. */
final class JsonFiles {
    static final Gson JSON =
            new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();

    private JsonFiles() {}

    static void write(Path fixture, JsonObject content) throws IOException {
        Files.writeString(fixture, JSON.toJson(content) + "\n");
    }

    static JsonObject read(Path fixture) throws IOException {
        return JsonParser.parseString(Files.readString(fixture)).getAsJsonObject();
    }
}
