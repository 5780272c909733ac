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
 * Checks and upgrades the format of a data directory, which is stated in its file {@code identity}. Format 3 has one
 * log for all groups. Format 4 adds their terms and votes to it, and format 5 the members. In format 6 every file is
 * labelled with what it is, and {@code members} always exists. Format 7 has log segments of format 4, which a release
 * that reads only up to directory format 6 would mistake for damage, and repair.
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
     * @param identity the content of the directory's file {@code identity}
     * @throws IdentityException if it has another format
     * @throws DamagedFileException if that file states no format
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
     * Adds the labels of format 6 to the files {@code members} and {@code identity}, and writes the given identity with
     * the present format. The identity is replaced last, and the older release can read a labelled {@code members}. So
     * after a crash in between, either release can start, and the upgrade is repeated.
     */
    public static void commit(Path directory, Map<String, String> identity) {
        UUID disk = diskOf(identity);
        new SmallFile(directory.resolve("members"), disk).adopt();
        Map<String, String> upgraded = new TreeMap<>(identity);
        upgraded.put(KEY, PRESENT);
        new SmallFile(directory.resolve("identity"), disk).write(upgraded);
    }
}
