package io.mandate.server;

import io.netty.channel.Channel;

/**
 * Fails the start of a node if the Netty on the class path is too old. An application that embeds a node may get Netty
 * 4.1 from its BOM.
 */
final class NettyVersion {
    private NettyVersion() {}

    /**
     * Checks the version of Netty.
     *
     * @throws IllegalStateException if Netty is older than 4.2
     */
    static void requireSupported() {
        try {
            Class.forName("io.netty.channel.IoHandler", false, Channel.class.getClassLoader());
        } catch (ClassNotFoundException old) {
            throw new IllegalStateException(
                    "a node needs Netty 4.2, and this application has "
                            + Channel.class.getPackage().getImplementationVersion()
                            + ": with Spring Boot, set the Maven or Gradle property netty.version to 4.2.22.Final or"
                            + " later; otherwise import that version of io.netty:netty-bom",
                    old);
        }
    }
}
