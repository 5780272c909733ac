package io.mandate.cli.kv;

import io.mandate.cli.output.Fields;
import io.mandate.cli.output.Table;
import io.mandate.etcdapi.KeyValue;
import java.util.List;

/** Keys with their values, as commands print them. */
final class KeyRows {
    private static final List<String> HEADINGS = List.of("KEY", "VALUE", "VERSION", "MODIFIED", "CREATED", "LEASE");

    /** The number of columns in the row of a key. */
    static final int COLUMNS = HEADINGS.size();

    private KeyRows() {}

    static Fields fields(KeyValue kv) {
        return new Fields()
                .with("key", kv.getKey())
                .with("value", kv.getValue())
                .withExact("createRevision", kv.getCreateRevision())
                .withExact("modRevision", kv.getModRevision())
                .withExact("version", kv.getVersion())
                .with("lease", kv.getLease() == 0 ? null : Long.toHexString(kv.getLease()));
    }

    static List<String> table(List<KeyValue> keys) {
        return Table.lines(HEADINGS, keys.stream().map(KeyRows::row).toList());
    }

    /**
     * Formats a value for a pipe. UTF-8 text is unchanged, with its line ends and tabs; other values are in Base64, as
     * in a table.
     */
    static String value(KeyValue kv) {
        return kv.getValue().isValidUtf8() ? kv.getValue().toStringUtf8() : Fields.printable(kv.getValue());
    }

    private static List<String> row(KeyValue kv) {
        return List.of(
                Fields.printable(kv.getKey()),
                Fields.printable(kv.getValue()),
                Long.toString(kv.getVersion()),
                Long.toString(kv.getModRevision()),
                Long.toString(kv.getCreateRevision()),
                kv.getLease() == 0 ? "-" : Long.toHexString(kv.getLease()));
    }
}
