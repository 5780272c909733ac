package io.mandate.server.raft.transport;

/** Two nodes have no common version of the peer protocol. The message is for the logs of both. */
final class VersionsApartException extends TransportException {
    private static final long serialVersionUID = 1L;

    private final long member;

    VersionsApartException(PeerVersions sender, PeerVersions reader) {
        this(
                0,
                "a node that speaks peer protocol " + sender + " met one that speaks " + reader
                        + ", and they have none in common: run consecutive releases on the nodes of a cluster,"
                        + " and upgrade the older node to a release in between first");
    }

    private VersionsApartException(long member, String message) {
        super(message);
        this.member = member;
    }

    static VersionsApartException ofUnmigrated(long member) {
        return new VersionsApartException(
                member,
                "member " + Long.toHexString(member) + " runs build 5c16062 or an older one, whose peer protocol no"
                        + " later release speaks: stop all nodes, and start each with the new release on its own data"
                        + " directory, which is then migrated");
    }

    /** The id of the other node, 0 if its hello does not tell. */
    long member() {
        return member;
    }
}
