package io.mandate.example.guard;

import java.util.LinkedHashMap;
import java.util.Map;

/** A document as guarded work changes it. */
final class DocumentDraft {
    final Map<String, String> operations;
    private String text;

    DocumentDraft(Document seen) {
        this.text = seen.text();
        this.operations = new LinkedHashMap<>(seen.operations());
    }

    String text() {
        return text;
    }

    void write(String next) {
        text = next;
    }
}
