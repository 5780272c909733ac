package io.mandate.docs;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.mandate.spring.boot.autoconfigure.MandateProperties;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.lang.reflect.RecordComponent;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The starter's properties, from the metadata that Spring Boot generates for IDEs. */
final class StarterProperties {
    /** @param byDefault empty if there is no fixed default */
    record Property(String name, String byDefault, String meaning) {}

    private static final String OVERRIDES = "mandate.elections";

    private StarterProperties() {}

    /** Returns the properties in the order of their names. */
    static List<Property> all() throws IOException {
        Map<String, Property> byName = new TreeMap<>();
        for (URL file :
                Collections.list(ClassLoader.getSystemResources("META-INF/spring-configuration-metadata.json"))) {
            try (Reader json = new InputStreamReader(file.openStream(), StandardCharsets.UTF_8)) {
                for (JsonElement each :
                        JsonParser.parseReader(json).getAsJsonObject().getAsJsonArray("properties")) {
                    String name = text(each, "name");
                    if (name.matches("(.*\\.)?mandate(console)?\\..*")) {
                        byName.put(name, new Property(name, text(each, "defaultValue"), text(each, "description")));
                    }
                }
            }
        }
        byName.remove(OVERRIDES);
        // The stores of a move have the type of the application's store, but a move refuses to start a node.
        byName.keySet().removeIf(name -> name.matches("mandate\\.move\\.(from|to)\\.embedded\\..*"));
        // The metadata does not describe the values of a map.
        for (RecordComponent part : MandateProperties.Overrides.class.getRecordComponents()) {
            String dashed = part.getName().replaceAll("(?=[A-Z])", "-").toLowerCase(Locale.ROOT);
            String name = OVERRIDES + ".NAME." + dashed;
            byName.put(name, new Property(name, "", "Defaults to 'mandate." + dashed + "'."));
        }
        return List.copyOf(byName.values());
    }

    private static String text(JsonElement property, String field) {
        JsonElement value = property.getAsJsonObject().get(field);
        return value == null ? "" : value.getAsString();
    }
}
