package io.mandate.conformance;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a test class has run on, by the title of its results.
 *
 * @param name the row of the page
 * @param version empty if the server did not tell
 */
record Product(String name, String version, Server server) {
    /** How close the tests have come to the store that users have. */
    enum Server {
        REAL("server"),
        EMBEDDED("embedded database"),
        EMULATOR("emulator"),
        NONE("never run");

        private final String text;

        Server(String text) {
            this.text = text;
        }

        String text() {
            return text;
        }
    }

    private static final Pattern TITLE = Pattern.compile("(.+?) (?:\\((.+)\\)|((?:RELEASE\\.|v)?[0-9]\\S*))");

    /** People run this server for its own sake, and it says nothing about the service whose interface it has. */
    private static final Pattern COMPATIBLE = Pattern.compile("(MinIO) ?(.*)");

    private static final String OWN_VERSION = "that commit";

    /** Reads {@code "PostgreSQL 18.6"}, or with an emulator in parentheses, {@code "DynamoDB (dynalite 4.0.0)"}. */
    static Product of(String title) {
        Matcher parts = TITLE.matcher(title);
        if (!parts.matches()) {
            return new Product(title, "", Server.REAL);
        }
        String name = parts.group(1);
        String standIn = parts.group(2);
        if (standIn == null) {
            return new Product(name, parts.group(3), name.equals("H2") ? Server.EMBEDDED : Server.REAL);
        }
        Matcher compatible = COMPATIBLE.matcher(standIn);
        if (compatible.matches()) {
            return new Product(name + " on " + compatible.group(1), compatible.group(2), Server.REAL);
        }
        return standIn.equals(OWN_VERSION)
                ? new Product(name, "this state", Server.REAL)
                : new Product(name, standIn.equals("emulator") ? "" : standIn, Server.EMULATOR);
    }
}
