package io.mandate.etcdapi;

/**
 * Checks that the application's protobuf-java can run the generated messages. gRPC's own dependency is older.
 *
 * @apiNote For integrations.
 */
public final class ProtobufVersion {
    private ProtobufVersion() {}

    /**
     * Loads one message.
     *
     * @throws IllegalStateException if protobuf-java is too old; the message names the remedy
     */
    public static void requireSupported() {
        try {
            Class.forName(ProtobufVersion.class.getPackageName() + ".RangeRequest");
        } catch (ClassNotFoundException | LinkageError old) {
            throw new IllegalStateException(
                    "Mandate's etcd API needs protobuf-java 4.36.2 or later, and this application has an older one ("
                            + old
                            + "), such as the one that grpc-protobuf brings: add com.google.protobuf:protobuf-java"
                            + " in that version to its dependencies",
                    old);
        }
    }
}
