package io.mandate.server.backup.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.mandate.etcdapi.AlarmMember;
import io.mandate.etcdapi.AlarmType;
import io.mandate.etcdapi.KeyValue;
import io.mandate.etcdapi.User;
import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Bytes;
import io.mandate.server.backup.BackupFile;
import io.mandate.server.backup.BackupSurvey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a real etcd rarely or never writes; {@code RestoredFromEtcdTest} in verify/system has the rest. */
class EtcdSnapshotTest {
    private static final byte[] NOTHING = {};

    @TempDir
    private Path directory;

    private static Bytes place(long revision, String mark) {
        return Bytes.owning(ByteBuffer.allocate(17 + mark.length())
                .putLong(revision)
                .put((byte) '_')
                .putLong(0)
                .put(Bytes.utf8(mark).toArray())
                .array());
    }

    private static KeyValue.Builder key() {
        return KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("k"));
    }

    private static byte[] put(long revision, long lease) {
        return key().setCreateRevision(2)
                .setModRevision(revision)
                .setVersion(revision - 1)
                .setLease(lease)
                .build()
                .toByteArray();
    }

    private static BoltImage image() {
        return new BoltImage().with("key", place(2, ""), put(2, 0)).with("key", place(3, ""), put(3, 0));
    }

    private static BoltImage withUser(User.Builder user, String name) {
        return image().with(
                        "authUsers",
                        Bytes.utf8(name),
                        user.setName(ByteString.copyFromUtf8(name)).build().toByteArray());
    }

    private Keyspace read(byte[] content) throws IOException {
        List<Keyspace> groups = new ArrayList<>();
        BackupFile.open(Files.write(directory.resolve("etcd.db"), content))
                .forEachGroup((keyspace, group) -> groups.add(keyspace));
        return groups.get(0);
    }

    private Keyspace read(BoltImage image) throws IOException {
        return read(BoltImage.sealed(image.database()));
    }

    private void assertRefused(byte[] content, String cause) {
        assertThatThrownBy(() -> read(content))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("etcd.db", cause);
        assertThatThrownBy(this::survey).isInstanceOf(IOException.class).hasMessageContainingAll("etcd.db", cause);
    }

    /** Of the file that was read last. */
    private BackupSurvey survey() throws IOException {
        return BackupSurvey.of(BackupFile.open(directory.resolve("etcd.db")), Long.MAX_VALUE, read -> {});
    }

    private void assertRefused(ByteBuffer database, String cause) {
        assertRefused(BoltImage.sealed(database), cause);
    }

    private void assertRefused(BoltImage image, String cause) {
        assertRefused(image.database(), cause);
    }

    @Test
    void theMembersOfTheOldClusterAreCounted() throws IOException {
        BoltImage grown = image().with("members", Bytes.utf8("a"), NOTHING)
                .with("members", Bytes.utf8("b"), NOTHING)
                .with("members_removed", Bytes.utf8("c"), NOTHING);
        Path file = Files.write(directory.resolve("grown.db"), BoltImage.sealed(grown.database()));

        assertThat(BackupFile.open(file).membersOfEtcd()).isEqualTo(2);
    }

    @Test
    void aSurveyMeasuresWhatTheQuotaCountsAndAcceptsALeaseThatOnlyHistoryNames() throws IOException {
        Keyspace keyspace = read(image().with("key", place(4, ""), put(4, 7))
                .with("key", place(5, "t"), key().build().toByteArray()));

        assertThat(survey().size().bytes()).isEqualTo(404).isEqualTo(keyspace.sizeInQuotaBytes());
    }

    @Test
    void aCompactionThatWasOnlyBegunIsFinished() throws IOException {
        Keyspace keyspace = read(image().with(
                        "key", place(4, "t"), key().build().toByteArray())
                .with("meta", Bytes.utf8("finishedCompactRev"), place(2, "").toArray())
                .with("meta", Bytes.utf8("scheduledCompactRev"), place(7, "").toArray()));

        assertThat(keyspace.revision()).isEqualTo(7);
        assertThat(keyspace.compactedRevision()).isEqualTo(7);
        assertThat(keyspace.sizeBytes()).isZero();
    }

    @Test
    void theEmptyEntryOfARaisedRevisionIsNoKey() throws IOException {
        Keyspace keyspace = read(image().with("key", place(1_000, ""), NOTHING));

        assertThat(keyspace.revision()).isEqualTo(1_000);
        assertThat(keyspace.sizeBytes()).isEqualTo(read(image()).sizeBytes());
    }

    @Test
    void aFileThatIsNotWholeIsRefusedWithItsCause() {
        byte[] whole = BoltImage.sealed(image().database());
        assertRefused(Arrays.copyOf(whole, 40), "cut off after 40 bytes");
        assertRefused(Arrays.copyOf(whole, BoltImage.BRANCH_AT), "cut off after 3 of 4 pages");
        assertRefused(BoltImage.content(image().database()), "does not end with its checksum");
        whole[BoltImage.LEAF_AT + 100] ^= 1;
        assertRefused(whole, "checksum is wrong");
    }

    @Test
    void aDamagedTreeIsRefusedAlthoughTheChecksumIsRight() {
        int childAt = BoltImage.BRANCH_AT + 24;
        assertRefused(image().database().putLong(childAt, 3), "page 3 is used twice");
        assertRefused(image().database().putLong(childAt, 4), "refers to page 4 of 4");
        assertRefused(image().database().putInt(BoltImage.LEAF_AT + 12, -1), "spans 4294967296 pages");
        assertRefused(image().database().putInt(BoltImage.LEAF_AT + 28, -1), "lies outside");
        assertRefused(image().database().putLong(BoltImage.PAGE_BYTES + 32, 2), "headers is damaged");
    }

    @Test
    void unknownContentIsRefusedByName() {
        byte[] withField7 = ByteBuffer.allocate(put(4, 0).length + 2)
                .put(put(4, 0))
                .put(new byte[] {7 << 3, 1})
                .array();
        assertRefused(image().with("quotas", Bytes.utf8("a"), NOTHING), "does not know: the bucket quotas");
        assertRefused(image().with("meta", Bytes.utf8("epoch"), NOTHING), "the entry epoch of the bucket meta");
        assertRefused(image().with("auth", Bytes.utf8("mode"), NOTHING), "the entry mode of the bucket auth");
        assertRefused(image().with("key", place(4, "x"), put(4, 0)), "the mark of the change");
        assertRefused(image().with("key", place(4, ""), withField7), "the fields [7] of the change at revision 4");
        assertRefused(
                image().with(
                                "meta",
                                Bytes.utf8("storageVersion"),
                                Bytes.utf8("3.8.0").toArray()),
                "the storage version 3.8.0");
        assertRefused(image().without("key"), "not etcd's");
    }

    @Test
    void dataThatCannotBeRightOrDoNotFitAreRefused() {
        AlarmMember corrupt = AlarmMember.newBuilder()
                .setMemberID(0xab)
                .setAlarm(AlarmType.CORRUPT)
                .build();
        assertRefused(image().with("alarm", Bytes.owning(corrupt.toByteArray()), NOTHING), "CORRUPT for its member ab");
        assertRefused(image().with("key", place(4, ""), put(4, 0xcd)), "the key k is on the lease cd");
        assertRefused(image().with("key", place(4, ""), put(5, 0)), "says that it is of revision 5");
        assertRefused(image().with("auth", Bytes.utf8("authEnabled"), new byte[] {1}), "without a user root");
        assertRefused(withUser(User.newBuilder().addRoles("gone"), "ann"), "the user ann has the role gone");
        assertRefused(withUser(User.newBuilder(), "a".repeat(257)), "than the 256 that Mandate holds");
    }

    @Test
    void noChangedByteEndsInAnythingButAKeyspaceOrARefusal() {
        int refused = 0;
        for (int at = BoltImage.LEAF_AT; at < BoltImage.LEAF_AT + 256; at++) {
            ByteBuffer database = image().database();
            try {
                read(BoltImage.sealed(database.put(at, (byte) ~database.get(at))));
            } catch (IOException _) {
                refused++;
            }
        }
        assertThat(refused).isGreaterThan(100);
    }
}
