package io.mandate.verify.api;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AnnotationNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.RecordComponentNode;

/**
 * The properties of the Spring Boot starter, from the records that they are bound to. Boot's generated metadata would
 * lack those below a map, such as {@code mandate.elections.*.ttl}.
 */
final class SpringProperties {
    private static final String SUBJECT = "Spring Boot";
    private static final String MAP_OF = "Ljava/util/Map<Ljava/lang/String;";

    private final Build build;
    private final Offers offers = new Offers();

    private SpringProperties(Build build) {
        this.build = build;
    }

    static Offers of(Build build) throws IOException {
        SpringProperties properties = new SpringProperties(build);
        for (ClassNode type : build.classesOf("mandate-spring-boot-starter")) {
            firstValue(type.visibleAnnotations, "ConfigurationProperties", "prefix", "value")
                    .ifPresent(prefix -> properties.addRecord(prefix.toString(), type));
            firstValue(type.visibleAnnotations, "Endpoint", "id")
                    .ifPresent(id -> properties.addEndpoint("actuator endpoint " + id, type));
        }
        properties.addDeclaredByHand();
        return properties.offers;
    }

    /** The parameters of an operation are the names in its request. */
    private void addEndpoint(String endpoint, ClassNode type) {
        offers.add(SUBJECT, endpoint);
        for (MethodNode method : type.methods) {
            List<String> parameters = Modules.all(method.parameters).stream()
                    .map(parameter -> parameter.name)
                    .toList();
            Modules.all(method.visibleAnnotations).stream()
                    .filter(annotation -> annotation.desc.endsWith("Operation;"))
                    .forEach(operation ->
                            offers.add(SUBJECT, endpoint, operation.desc.replaceAll(".*/|;", "") + parameters));
        }
    }

    private void addRecord(String prefix, ClassNode record) {
        List<RecordComponentNode> components = Modules.all(record.recordComponents);
        StringBuilder canonical = new StringBuilder("(");
        components.forEach(component -> canonical.append(component.descriptor));
        MethodNode constructor = record.methods.stream()
                .filter(method -> method.name.equals("<init>") && method.desc.equals(canonical + ")V"))
                .findAny()
                .orElseThrow(() -> new IllegalStateException(record.name + " has properties, but is no record"));
        for (int i = 0; i < components.size(); i++) {
            RecordComponentNode component = components.get(i);
            String name =
                    prefix + "." + component.name.replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT);
            add(name, Objects.requireNonNullElse(component.signature, component.descriptor));
            if (constructor.visibleParameterAnnotations != null) {
                firstValue(constructor.visibleParameterAnnotations[i], "DefaultValue", "value")
                        .ifPresent(value -> offers.add(SUBJECT, name, "default " + Signatures.value(value)));
            }
        }
    }

    private void add(String name, String signature) {
        if (signature.startsWith(MAP_OF)) {
            add(name + ".*", signature.substring(MAP_OF.length(), signature.length() - ">;".length()));
            return;
        }
        ClassNode own = build.own(signature.replaceAll("^L|;$", "")).orElse(null);
        if (own == null) {
            offers.add(SUBJECT, name, "takes " + Signatures.type(signature));
        } else if ((own.access & Opcodes.ACC_ENUM) != 0) {
            own.fields.stream()
                    .filter(field -> (field.access & Opcodes.ACC_ENUM) != 0)
                    .forEach(constant -> offers.add(SUBJECT, name, "takes " + constant.name));
        } else {
            addRecord(name, own);
        }
    }

    /** The properties that conditions read have no record. */
    private void addDeclaredByHand() throws IOException {
        for (URL file : Collections.list(
                ClassLoader.getSystemResources("META-INF/additional-spring-configuration-metadata.json"))) {
            try (InputStream json = file.openStream()) {
                JsonObject metadata = JsonParser.parseString(new String(json.readAllBytes(), StandardCharsets.UTF_8))
                        .getAsJsonObject();
                for (JsonElement property : metadata.getAsJsonArray("properties")) {
                    offers.add(SUBJECT, property.getAsJsonObject().get("name").getAsString());
                }
            }
        }
    }

    /** The value of the first of these elements that the annotation with this simple name has. */
    private static Optional<Object> firstValue(
            @Nullable List<AnnotationNode> annotations, String simpleName, String... elements) {
        for (AnnotationNode annotation : Modules.all(annotations)) {
            List<Object> values = Modules.all(annotation.values);
            for (int i = 0; i < values.size(); i += 2) {
                if (annotation.desc.endsWith("/" + simpleName + ";")
                        && List.of(elements).contains(values.get(i).toString())) {
                    return Optional.of(values.get(i + 1));
                }
            }
        }
        return Optional.empty();
    }
}
