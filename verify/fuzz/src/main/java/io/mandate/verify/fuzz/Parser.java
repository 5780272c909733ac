package io.mandate.verify.fuzz;

import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** The parsers that are fuzzed. The first byte of an input chooses one of a parser's forms. */
enum Parser {
    FRAMES(
            PeerForms::all,
            "FrameDecoder FrameChecksums PeerHello MessageCodec EntryCodec RequestBatch MemberRequest MemberResponse"
                    + " Members NodeReport LeaseTimesCodec"),
    LOG(LogForms::all, "LogReplay SegmentReader LogRecord TailMarker GroupIndex"),
    SNAPSHOTS(SnapshotForms::all, "KeyspaceSnapshotReader StateBuilder SnapshotReader BackupFile"),
    BBOLT(
            EtcdSnapshotForms::all,
            "EtcdSnapshot BoltHeader BoltPages BoltPage BoltBuckets EtcdKeys EtcdLeases EtcdAuth EtcdMeta Records"),
    REQUESTS(RequestForms::all, "RequestCodec AuthCodec UpkeepCodec OutcomeCodec Source RequestTranslation"),
    GATEWAY(GatewayForms::all, "GatewayJson JsonRequests JsonScalars RequestParser"),
    PEM(PemForms::all, "Pem PrivateKeys CertificateBlocks Der NameConstraints"),
    JSON(TextForms::json, "Json"),
    CRON(TextForms::cron, "Cron CronDays CronField CronFields ScheduleText"),
    RECORDS(
            RecordForms::all,
            "RecordText KeysRecord LeaseRecord PlanText MemberRecord WorkloadSettings SlotRecord JobRecordText"
                    + " RunHistoryText MoveRecord TransitRecord"
                    + " TermHistoryText Revision Stamp DoneOperations Lineage"),
    NAMES(TextForms::names, "TermText SqlName"),
    ADDRESSES(AddressForms::all, "EtcdAddress Endpoint AwsLocation ZooKeeperOptions ConsulOptions AzureBlobOptions");

    /** Inputs have at most {@link Fuzz#INPUT_BYTES_MAX}, and some readers begin with buffers of a megabyte. */
    static final long ALLOCATED_BYTES_MAX = 64 << 20;

    private static final com.sun.management.ThreadMXBean THREADS =
            ManagementFactory.getPlatformMXBean(com.sun.management.ThreadMXBean.class);

    @SuppressWarnings("ImmutableEnumChecker") // A static method.
    private final Callable<List<Form>> forms;

    private final String classes;

    Parser(Callable<List<Form>> forms, String classes) {
        this.forms = forms;
        this.classes = classes;
    }

    /** Reads {@code all}, or names with commas between them. */
    static List<Parser> named(String names) {
        if (names.equals("all")) {
            return List.of(values());
        }
        return Stream.of(names.split(",", -1))
                .map(name -> Stream.of(values())
                        .filter(parser -> parser.toString().equals(name))
                        .findFirst()
                        .orElseThrow(() -> new IllegalArgumentException(
                                "there is no parser '" + name + "': use all, or some of " + Arrays.toString(values()))))
                .toList();
    }

    List<Form> forms() throws Exception {
        return forms.call();
    }

    /** The simple names of those whose coverage is reported. */
    List<String> classes() {
        return List.of(classes.split(" "));
    }

    /** Returns false if the input was refused, and throws if it was refused wrongly or took too much memory. */
    static boolean feed(List<Form> forms, byte[] input) throws Exception {
        if (input.length == 0) {
            return false;
        }
        Form form = forms.get(Byte.toUnsignedInt(input[0]) % forms.size());
        long allocated = 0;
        // The first attempt may load classes, which Jazzer then rewrites.
        for (int attempt = 0; attempt < 2; attempt++) {
            long before = THREADS.getCurrentThreadAllocatedBytes();
            boolean accepted = form.accepts(Arrays.copyOfRange(input, 1, input.length));
            allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
            if (allocated <= ALLOCATED_BYTES_MAX) {
                return accepted;
            }
        }
        throw new AssertionError(input.length + " bytes as " + form.name() + " have allocated " + allocated);
    }

    static List<byte[]> seeds(List<Form> forms) {
        List<byte[]> inputs = new ArrayList<>();
        for (int form = 0; form < forms.size(); form++) {
            for (byte[] seed : forms.get(form).seeds()) {
                inputs.add(ByteBuffer.allocate(1 + seed.length)
                        .put((byte) form)
                        .put(seed)
                        .array());
            }
        }
        return inputs;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
