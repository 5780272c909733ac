package io.mandate.spring.boot.console;

import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * An HTTP response of the console. The endpoints write it themselves, because the actuator would pass it to the
 * application's message converters, and a JSON converter makes a JSON string of any text or bytes.
 */
record Answer(int status, Map<String, String> headers, String text) {
    Answer {
        headers = Map.copyOf(headers);
    }

    byte[] body() {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
