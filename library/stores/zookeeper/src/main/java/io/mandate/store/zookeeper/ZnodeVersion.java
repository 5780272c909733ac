package io.mandate.store.zookeeper;

import org.apache.zookeeper.data.Stat;

/**
 * The version of a record in ZooKeeper, for compare-and-set. ZooKeeper compares only a znode's write count, which
 * repeats if the znode is deleted and created again. So the version also has the id of the last write's transaction,
 * which never repeats. It does not prevent a write to a recreated znode, but reveals one afterwards.
 *
 * @param transaction the number of the write in the whole ensemble: {@code mzxid}
 * @param writes the writes since the creation: {@code dataVersion}
 */
record ZnodeVersion(long transaction, int writes) {
    /**
     * The write count that means "any version" in a request to ZooKeeper. A znode's count reaches this value after 2^32
     * - 1 writes.
     */
    private static final int ANY = -1;

    static ZnodeVersion of(Stat stat) {
        return new ZnodeVersion(stat.getMzxid(), stat.getVersion());
    }

    /** Reads what {@link #toString} has written. */
    static ZnodeVersion parse(String text) {
        int point = text.indexOf('.');
        return new ZnodeVersion(
                Long.parseLong(text.substring(0, point), 16), Integer.parseInt(text.substring(point + 1)));
    }

    /** Whether a conditional write can expect this version. It cannot if the write count is {@link #ANY}. */
    boolean isComparable() {
        return writes != ANY;
    }

    /** Whether one more write would give a version that ZooKeeper cannot compare with. */
    boolean isLastComparable() {
        return writes + 1 == ANY;
    }

    /**
     * Whether the znode that was just written was created after this version, which means that the znode of this
     * version was deleted and created again.
     */
    boolean isOfEarlierZnode(Stat written) {
        return written.getCzxid() > transaction;
    }

    @Override
    public String toString() {
        return Long.toHexString(transaction) + "." + writes;
    }
}
