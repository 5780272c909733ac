package io.mandate.store.zookeeper;

import io.mandate.election.store.StoreException;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;

/** Translates ZooKeeper's result codes into a {@link StoreException} with a cause and a remedy. Immutable. */
final class Failures {
    private final String store;
    private final String root;

    /** @param root the path of all records */
    Failures(String store, String root) {
        this.store = store;
        this.root = root.isEmpty() ? "/" : root;
    }

    static Code codeOf(int result) {
        Code code = Code.get(result);
        return code == null ? Code.SYSTEMERROR : code;
    }

    /**
     * Returns the exception for a request that failed with a result code.
     *
     * @param request describes the request in the message, such as "read /mandate/keys/1"
     */
    StoreException of(Code code, String request) {
        String problem = switch (code) {
            case NOAUTH ->
                " does not allow this client to " + request
                        + ": give all clients the same credentials, and the rights crw on " + root
                        + ", which its owner grants with 'setAcl " + root + " ACL' in zkCli.sh";
            case INVALIDACL ->
                " cannot " + request + " for this client only, because the client is not authenticated:"
                        + " give it credentials, or do not ask for records that only their creator can read";
            case AUTHFAILED ->
                " refused the login of this client: correct its credentials (org.apache.zookeeper logs why)";
            case SESSIONCLOSEDREQUIRESASLAUTH ->
                " serves only authenticated clients: give this one the login that its servers enforce";
            case QUOTAEXCEEDED ->
                " cannot " + request + ", because a hard quota is used up: raise it with 'setquota' on " + root
                        + " or a path above it in zkCli.sh, and delete no records";
            case THROTTLEDOP ->
                " is overloaded, and has dropped the request to " + request + ": see how long its disks take to write";
            case NOCHILDRENFOREPHEMERALS ->
                " cannot " + request + ", because a znode above it is ephemeral: choose another root than " + root;
            case UNIMPLEMENTED -> " does not know the request to " + request + ": use ZooKeeper 3.5 or later";
            case CONNECTIONLOSS, SESSIONEXPIRED, SESSIONMOVED ->
                " closed the connection before it answered the request to " + request
                        + ", which may have been carried out: later requests go to another server";
            default -> " answered the request to " + request + " with " + code + ": see the logs of its servers";
        };
        return new StoreException(store + problem, causeOf(code));
    }

    /** Returns ZooKeeper's exception for a code, or a generic one for the codes that have none. */
    private static KeeperException causeOf(Code code) {
        try {
            return KeeperException.create(code);
        } catch (IllegalArgumentException none) {
            return KeeperException.create(Code.SYSTEMERROR);
        }
    }
}
