package io.mandate.server.raft.identity;

import io.mandate.server.files.DamagedFileException;
import io.mandate.server.files.SmallFile;
import io.mandate.server.raft.IdentityException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The format of a data directory, which its file {@code identity} states. 3: one log for all groups. 4: with their
 * terms and votes. 5: with the members. 6: every file says what it is, and {@code members} always exists. 7: log
 * segments of format 4, which a release that reads 6 would take for damage, and have repaired.
 */
public final class DirectoryFormat {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryFormat.class);

    static final String KEY = "format";
    static final String PRESENT = "7";
    private static final String UNLABELLED = "5";
    private static final Set<String> READABLE = Set.of(UNLABELLED, "6", PRESENT);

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
        if (!READABLE.contains(actual)) {
            throw new IdentityException(
                    "data directory " + directory + " has format " + actual + ", this version writes "
                            + PRESENT
                            + " and cannot read it: run the release that wrote it. If that is an older one, save a"
                            + " backup there with 'etcdctl snapshot save', and make a new cluster of it with"
                            + " 'mandate snapshot restore'");
        }
    }

    /**
     * Upgrades a locked directory of an older format. Its log and its snapshots need no step here, because each of
     * their files states its own version.
     */
    static void upgrade(Path directory, Map<String, String> identity) {
        String format = identity.get(KEY);
        if (PRESENT.equals(format)) {
            return;
        }
        if (UNLABELLED.equals(format)) {
            commit(directory, identity);
        } else {
            SmallFile file = new SmallFile(directory.resolve(IdentityFile.FILE), diskOf(identity));
            Map<String, String> upgraded = new TreeMap<>(file.read());
            upgraded.put(KEY, PRESENT);
            file.write(upgraded);
        }
        LOG.info("data-dir-upgraded data-dir={} from-format={} format={}", directory, format, PRESENT);
    }

    private static UUID diskOf(Map<String, String> identity) {
        return UUID.fromString(identity.getOrDefault("incarnation", ""));
    }

    /**
     * Labels the small files of an older format, and makes this the directory's identity, with the present format. The
     * identity is replaced last, and the older release reads a labelled {@code members}, so after a crash either
     * release starts and this is repeated.
     */
    public static void commit(Path directory, Map<String, String> identity) {
        UUID disk = diskOf(identity);
        new SmallFile(directory.resolve("members"), disk).adopt();
        Map<String, String> upgraded = new TreeMap<>(identity);
        upgraded.put(KEY, PRESENT);
        new SmallFile(directory.resolve("identity"), disk).write(upgraded);
    }
}
