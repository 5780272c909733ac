package io.mandate.outbox;

/**
 * The application's JSON library. In Spring Boot, it is the application's Jackson or Gson unless you declare a bean.
 *
 * @apiNote For applications.
 */
public interface Payloads {
    /** Returns the JSON of a payload. */
    String write(Object payload) throws Exception;

    /** Reads JSON as the class of a handler, or for {@code Object.class} as maps and lists. */
    <T> T read(String json, Class<T> type) throws Exception;
}
