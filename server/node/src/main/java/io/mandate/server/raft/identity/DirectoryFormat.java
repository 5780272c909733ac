package io.mandate.server.raft.identity;

import io.mandate.server.files.DamagedFileException;
import io.mandate.server.raft.IdentityException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The format of a data directory, which its file {@code identity} states. 3: one log for all groups. 4: with their
 * terms and votes. 5: with the members. 6: every file says what it is, and {@code members} always exists.
 */
public final class DirectoryFormat {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryFormat.class);

    static final String KEY = "format";
    static final String PRESENT = "6";
    private static final String UPGRADABLE = "5";

    private DirectoryFormat() {}

    /**
     * Checks that this release can open the directory.
     *
     * @param identity the content of that file
     * @throws IdentityException if it has another format
     * @throws DamagedFileException if the file is no identity
     */
    static void require(Path directory, Map<String, String> identity) {
        String actual = identity.get(KEY);
        if (actual == null) {
            throw new DamagedFileException(directory.resolve("identity") + " is damaged: it states no format");
        }
        if (!PRESENT.equals(actual) && !UPGRADABLE.equals(actual)) {
            throw new IdentityException(
                    "data directory " + directory + " has format " + actual + ", this version writes "
                            + PRESENT
                            + " and cannot read it: run the release that wrote it. If that is an older one, save a"
                            + " backup there with 'etcdctl snapshot save', and make a new cluster of it with"
                            + " 'mandate snapshot restore'");
        }
    }

    /**
     * Upgrades a locked directory of format 5. Its log and its snapshots need no step here, because each of their files
     * states its own version.
     */
    static void upgrade(Path directory, Map<String, String> identity) {
        if (UPGRADABLE.equals(identity.get(KEY))) {
            commit(directory, identity);
            LOG.info("data-dir-upgraded data-dir={} from-format={} format={}", directory, UPGRADABLE, PRESENT);
        }
    }

    /**
     * Labels the small files of an older format, and makes this the directory's identity, with the present format. The
     * identity is replaced last, and the older release reads a labelled {@code members}, so after a crash either
     * release starts and this is repeated.
     */
    public static void commit(Path directory, Map<String, String> identity) {
        UUID disk = UUID.fromString(identity.getOrDefault("incarnation", ""));
        new SmallFile(directory.resolve("members"), disk).adopt();
        Map<String, String> upgraded = new TreeMap<>(identity);
        upgraded.put(KEY, PRESENT);
        new SmallFile(directory.resolve("identity"), disk).write(upgraded);
    }
}
