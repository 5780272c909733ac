package io.mandate.store.zookeeper;

import io.mandate.election.spi.retry.LogText;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Scans the ACLs of the store's znodes, and warns if other clients can modify them although this client is configured
 * for creator-only access. A znode gets its ACL at creation and records are never deleted, so records from before
 * authentication was enabled stay unprotected. Thread-safe.
 *
 * <p>It does not change ACLs, because that would lock out instances that lack the credentials so far, perhaps the
 * leader, and other applications under the same root. Parent paths are not checked: ACLs are not inherited, and a znode
 * with children cannot be deleted.
 */
final class OpenRecords {
    private static final Logger LOG = LoggerFactory.getLogger(OpenRecords.class);

    private static final List<String> DIRECTORIES = List.of("keys", "lease", "probe");

    /**
     * The search ends after this many unprotected znodes, because a store may have thousands, all with the same remedy.
     */
    private static final int NAMED_MAX = 8;

    /**
     * Limits the failed searches, because a search may itself break the connection, for example with a list that is too
     * long for a packet.
     */
    private static final int FAILURES_MAX = 3;

    private final String store;
    private final List<String> directories;

    /** The logins for which a scan is running or has finished, or null if the next connection must start a scan. */
    private @Nullable List<String> searchedFor;

    private int failures;

    /** @param root the path of all records; empty for the top */
    OpenRecords(String store, String root) {
        this.store = store;
        this.directories = DIRECTORIES.stream().map(name -> root + "/" + name).toList();
    }

    /**
     * Starts a scan in the background, unless one has been started for the same logins. Called with each new
     * connection.
     */
    void begin(ZooKeeper client, List<String> logins) {
        synchronized (this) {
            if (logins.equals(searchedFor)) {
                return;
            }
            searchedFor = logins;
        }
        new Search(client, logins).next();
    }

    /** Counts a failed scan, and returns whether the next connection will scan again. */
    private synchronized boolean mayRepeat() {
        if (++failures >= FAILURES_MAX) {
            return false;
        }
        searchedFor = null;
        return true;
    }

    /**
     * One scan of the ACLs. It has only one request in flight, so that it delays no renewal. All responses arrive on
     * the client's single event thread.
     */
    private final class Search {
        private final ZooKeeper client;
        private final List<String> logins;
        private final Deque<String> unseen = new ArrayDeque<>(directories);
        private final List<String> open = new ArrayList<>();
        private final Set<String> allowed = new LinkedHashSet<>();

        Search(ZooKeeper client, List<String> logins) {
            this.client = client;
            this.logins = logins;
        }

        void next() {
            String path = unseen.poll();
            if (path == null || open.size() == NAMED_MAX) {
                report(path == null);
                return;
            }
            client.getACL(path, null, (result, asked, context, acl, stat) -> seen(path, result, acl), null);
        }

        private void seen(String path, int result, List<ACL> acl) {
            if (Failures.codeOf(result) != Code.OK) {
                failed(result);
                return;
            }
            stranger(acl).ifPresent(who -> {
                open.add(path);
                allowed.add(who);
            });
            if (directories.contains(path)) {
                client.getChildren(path, false, (code, asked, context, names) -> listed(path, code, names), null);
            } else {
                next();
            }
        }

        private void listed(String directory, int result, List<String> names) {
            if (Failures.codeOf(result) == Code.OK) {
                names.forEach(name -> unseen.add(directory + "/" + name));
                next();
            } else {
                failed(result);
            }
        }

        /**
         * Describes who can change the znode but should not: anyone, or a holder of another password of this client's
         * user. Returns empty if there is nobody. Other named users are ignored, because an administrator has chosen
         * them.
         */
        private Optional<String> stranger(List<ACL> acl) {
            List<ACL> writers = acl.stream()
                    .filter(entry -> (entry.getPerms() & ~ZooDefs.Perms.READ) != 0)
                    .toList();
            if (writers.stream().anyMatch(entry -> entry.getId().equals(ZooDefs.Ids.ANYONE_ID_UNSAFE))) {
                return Optional.of("anyone");
            }
            // Count a user's passwords instead of comparing them, because servers choose the hash function and may hide
            // the hash.
            List<String> digests = writers.stream()
                    .map(ACL::getId)
                    .filter(id -> id.getScheme().equals("digest"))
                    .map(id -> id.getId())
                    .toList();
            for (String login : logins) {
                String user = login.substring(0, login.indexOf(':'));
                Predicate<String> ofUser = text -> text.startsWith(user + ":");
                if (digests.stream().filter(ofUser).count()
                        > logins.stream().filter(ofUser).count()) {
                    return Optional.of("another password of " + user);
                }
            }
            return Optional.empty();
        }

        /**
         * Handles a failed request of the search. It skips a znode that is missing or that this client may not read,
         * because a store request that needs an unreadable znode reports that itself.
         */
        private void failed(int result) {
            Code code = Failures.codeOf(result);
            boolean lost = code == Code.CONNECTIONLOSS || code == Code.SESSIONEXPIRED;
            if (code == Code.NONODE || code == Code.NOAUTH) {
                next();
            } else if (!open.isEmpty()) {
                report(false);
            } else if (!lost || !mayRepeat()) {
                LOG.warn(
                        "records-unchecked store=\"{}\" cause={} remedy=\"see with getAcl in zkCli.sh who can change"
                                + " the znodes below {}\"",
                        LogText.escaped(store),
                        code,
                        LogText.escaped(String.join(", ", directories)));
            }
        }

        private void report(boolean complete) {
            if (open.isEmpty()) {
                LOG.debug("records-closed store=\"{}\"", LogText.escaped(store));
                return;
            }
            String commands = directories.stream()
                    .map(directory -> "'setAcl -R " + directory + " auth::cdrwa'")
                    .collect(Collectors.joining(", "));
            LOG.warn(
                    "records-open store=\"{}\" cause=\"the ACL lets {} change {}{}\" remedy=\"once all clients have the"
                            + " present login, use it in zkCli.sh and run {}; where that login lacks the right a, the"
                            + " superuser must name it in the ACL\"",
                    LogText.escaped(store),
                    LogText.escaped(String.join(" or ", allowed)),
                    LogText.escaped(String.join(", ", open)),
                    complete ? "" : " and perhaps more",
                    LogText.escaped(commands));
        }
    }
}
