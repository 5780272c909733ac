package io.mandate.outbox.internal.spring;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.gson.Gson;
import io.mandate.outbox.Payloads;
import java.io.IOException;
import java.util.Optional;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.util.ClassUtils;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** Finds the application's JSON library. Each has a class of its own, because the others may be absent. */
final class JsonLibraries {
    private JsonLibraries() {}

    static Payloads of(ListableBeanFactory beans) {
        return Optional.ofNullable(beans.getBeanProvider(Payloads.class).getIfAvailable())
                .or(() -> find(beans, "tools.jackson.databind.json.JsonMapper").map(Jackson3::of))
                .or(() -> find(beans, "com.fasterxml.jackson.databind.ObjectMapper")
                        .map(Jackson2::of))
                .or(() -> find(beans, "com.google.gson.Gson").map(OfGson::of))
                .orElseThrow(() -> new IllegalStateException(
                        "the outbox needs one bean of a JSON library: add spring-boot-starter-json, make"
                                + " one mapper @Primary, or declare a bean of the type "
                                + Payloads.class.getName()));
    }

    private static Optional<Object> find(ListableBeanFactory beans, String type) {
        ClassLoader loader = JsonLibraries.class.getClassLoader();
        return ClassUtils.isPresent(type, loader)
                ? Optional.ofNullable(beans.getBeanProvider(ClassUtils.resolveClassName(type, loader))
                        .getIfUnique())
                : Optional.empty();
    }

    private record Jackson3(JsonMapper mapper) implements Payloads {
        static Payloads of(Object bean) {
            return new Jackson3((JsonMapper) bean);
        }

        @Override
        public String write(Object payload) {
            return mapper.writeValueAsString(payload);
        }

        @Override
        public <T> T read(String json, Class<T> type) {
            // A message from before a field was added lacks it.
            return mapper.readerFor(type)
                    .without(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                    .readValue(json);
        }
    }

    private record Jackson2(ObjectMapper mapper) implements Payloads {
        static Payloads of(Object bean) {
            return new Jackson2((ObjectMapper) bean);
        }

        @Override
        public String write(Object payload) throws IOException {
            return mapper.writeValueAsString(payload);
        }

        @Override
        public <T> T read(String json, Class<T> type) throws IOException {
            return mapper.readValue(json, type);
        }
    }

    private record OfGson(Gson gson) implements Payloads {
        static Payloads of(Object bean) {
            return new OfGson((Gson) bean);
        }

        @Override
        public String write(Object payload) {
            return gson.toJson(payload);
        }

        @Override
        public <T> T read(String json, Class<T> type) {
            return gson.fromJson(json, type);
        }
    }
}
