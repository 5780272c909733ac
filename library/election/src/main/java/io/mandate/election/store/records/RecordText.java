package io.mandate.election.store.records;

/**
 * The serialization format of lease and key records: a sequence of numbers and strings, separated by spaces. A string
 * is prefixed with its length, so it needs no escaping.
 */
final class RecordText {
    private RecordText() {}

    /**
     * Checks the first field of a record, which names its kind, and returns a reader for the remaining fields.
     *
     * @throws IllegalArgumentException if the record is of another kind
     */
    static Reader read(String content, String kind) {
        Reader reader = new Reader(content);
        String found = reader.text();
        if (!found.equals(kind)) {
            throw new IllegalArgumentException("it is of the kind " + found + " and not " + kind);
        }
        return reader;
    }

    static final class Writer {
        private final StringBuilder text = new StringBuilder();

        Writer number(long value) {
            text.append(value).append(' ');
            return this;
        }

        Writer text(String value) {
            number(value.length());
            text.append(value).append(' ');
            return this;
        }

        @Override
        public String toString() {
            return text.toString();
        }
    }

    /**
     * Reads the fields of a text. Fails with an {@link IllegalArgumentException} if no {@link Writer} wrote the text.
     */
    static final class Reader {
        private final String text;
        private int at;

        Reader(String text) {
            this.text = text;
        }

        boolean isAtEnd() {
            return at == text.length();
        }

        long number() {
            int end = text.indexOf(' ', at);
            if (end < 0) {
                throw new IllegalArgumentException("it ends after " + at + " characters");
            }
            String number = text.substring(at, end);
            at = end + 1;
            return Long.parseLong(number);
        }

        String text() {
            long length = number();
            if (length < 0 || length >= text.length() - at) {
                throw new IllegalArgumentException("it ends within a text of " + length + " characters");
            }
            String value = text.substring(at, at + (int) length);
            at += (int) length + 1;
            return value;
        }
    }
}
