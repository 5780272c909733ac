package io.mandate.store.mongodb;

import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.bson.BsonDocumentReader;
import org.bson.BsonValue;
import org.bson.Document;
import org.bson.codecs.DecoderContext;
import org.bson.codecs.configuration.CodecRegistry;
import org.jspecify.annotations.Nullable;

/**
 * The mutable copy of a document that the work of a {@link MongoDocumentGuard} receives. Decoding and encoding can lose
 * data: a {@code DBRef} drops extra fields, and an application's codec may drop or retype anything. So the draft
 * remembers the original BSON of each such value, and writes that back for whatever the work has not changed. Not
 * thread-safe.
 */
final class DocumentDraft {
    /**
     * The original BSON of a value that does not survive decoding and encoding.
     *
     * @param encoded the result of encoding the value again before the work ran
     */
    private record Origin(BsonValue stored, BsonValue encoded) {}

    private final CodecRegistry codecs;
    private final Document content;
    private final IdentityHashMap<Object, Origin> lossy = new IdentityHashMap<>();

    DocumentDraft(BsonDocument stored, CodecRegistry codecs) {
        this.codecs = codecs;
        this.content = decode(stored, codecs);
        if (!identical(encode(content), stored)) {
            remember(content, stored);
        }
    }

    static Document decode(BsonDocument stored, CodecRegistry codecs) {
        return codecs.get(Document.class)
                .decode(new BsonDocumentReader(stored), DecoderContext.builder().build());
    }

    Document content() {
        return content;
    }

    /** The stored document with the changes of the work. */
    BsonDocument changed() {
        return encode(lossy.isEmpty() ? content : restored(content)).asDocument();
    }

    private void remember(@Nullable Object value, BsonValue stored) {
        if (value instanceof Map<?, ?> fields
                && stored instanceof BsonDocument document
                && fields.keySet().equals(document.keySet())) {
            document.forEach((name, field) -> remember(fields.get(name), field));
        } else if (value instanceof List<?> elements
                && stored.isArray()
                && elements.size() == stored.asArray().size()) {
            for (int i = 0; i < elements.size(); i++) {
                remember(elements.get(i), stored.asArray().get(i));
            }
        } else if (value != null) {
            BsonValue encoded = encode(value);
            if (!identical(encoded, stored)) {
                lossy.put(value, new Origin(stored, encoded));
            }
        }
    }

    private @Nullable Object restored(@Nullable Object value) {
        Origin origin = lossy.get(value);
        if (origin != null) {
            return merged(origin.stored(), origin.encoded(), encode(value));
        }
        return switch (value) {
            case Map<?, ?> fields -> {
                Map<String, @Nullable Object> copy = new LinkedHashMap<>();
                fields.forEach((name, field) -> copy.put((String) name, restored(field)));
                yield new Document(copy);
            }
            case Collection<?> elements -> elements.stream().map(this::restored).toList();
            case null, default -> value;
        };
    }

    /** Applies the work's changes to a stored value, and keeps the fields that the codec has dropped. */
    private static BsonValue merged(BsonValue stored, BsonValue before, BsonValue after) {
        if (identical(before, after)) {
            return stored;
        }
        if (!(stored instanceof BsonDocument kept
                && before instanceof BsonDocument shown
                && after instanceof BsonDocument left)) {
            return after;
        }
        BsonDocument result = new BsonDocument();
        kept.forEach((name, field) -> {
            BsonValue was = shown.get(name);
            BsonValue now = left.get(name);
            if (now != null) {
                result.put(name, was == null ? now : merged(field, was, now));
            } else if (was == null) {
                result.put(name, field);
            }
        });
        left.forEach((name, field) -> {
            if (!kept.containsKey(name) && !field.equals(shown.get(name))) {
                result.put(name, field);
            }
        });
        return result;
    }

    private BsonValue encode(@Nullable Object value) {
        return value instanceof Document document
                ? document.toBsonDocument(Document.class, codecs)
                : Objects.requireNonNull(
                        encode(new Document("value", value)).asDocument().get("value"));
    }

    /** Whether two values are equal, including the order of their fields, which {@link BsonDocument#equals} ignores. */
    static boolean identical(BsonValue one, BsonValue other) {
        if (one instanceof BsonDocument first && other instanceof BsonDocument second) {
            return List.copyOf(first.keySet()).equals(List.copyOf(second.keySet()))
                    && identical(List.copyOf(first.values()), List.copyOf(second.values()));
        }
        return (one.isArray() && other.isArray())
                ? identical(one.asArray().getValues(), other.asArray().getValues())
                : one.equals(other);
    }

    private static boolean identical(List<BsonValue> one, List<BsonValue> other) {
        return one.size() == other.size()
                && IntStream.range(0, one.size()).allMatch(i -> identical(one.get(i), other.get(i)));
    }
}
