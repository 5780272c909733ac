package io.mandate.verify.fuzz;

import io.mandate.election.guard.Fence;
import io.mandate.election.guard.file.FileDamagedException;
import io.mandate.election.internal.jobs.stored.JobRecordText;
import io.mandate.election.internal.jobs.stored.SlotRecord;
import io.mandate.election.internal.partitions.plan.Plan;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.zip.DeflaterOutputStream;

/** What the library keeps in stores, and what guards keep beside their content. */
final class RecordForms {
    private static final String PLAN = """
            mandate-plan-1
            partitions 6
            member host-1\tzone-1\t2\tfull
            member host-2\tzone-2\t1
            remembered host-3
            owners AAAAAAAAABAB
            previous ......AC....
            """;

    private static final String JOB = """
            mandate-job-1
            holder\tshop\t12\tevery PT1S
            control\tpaused\t-\t2026-01-01T00:00:00Z
            pauses\t2026-01-01T00:00:01Z\t2026-01-01T00:00:02Z\t2026-01-01T00:00:03Z\t-
            stretches\tcron 0 3 * * * Z\t2026-01-01T00:00:01Z\tnone\t2026-01-01T00:00:02Z
            progress\t2026-01-01T00:00:00Z\t2026-01-01T00:00:01.5Z\t-
            repeat\t2026-01-01T00:00:00Z\t2\t2026-01-01T00:00:02Z\t-
            last\t2026-01-01T00:00:00Z\tscheduled\t1\thost-1\t2026-01-01T00:00:00Z\t-\tCUT_OFF\tno route
            history-1\t-7 PT-490896H 3 12 S 1 1 2,2 PT2S 0 - c 2 1 3\thost-1\t\tno route
            totals\t-\t1\t1\t0""";

    private RecordForms() {}

    static List<Form> all() throws Exception {
        return List.of(
                rewritten("store.records.KeysRecord", "14 mandate-keys-2 2 1 11 billing/7-1 6 host-1 2 1 7 "),
                rewritten("store.records.LeaseRecord", "15 mandate-lease-2 7 5000 5000 3 1 1700000000000 "),
                Form.ofText("a plan", IllegalArgumentException.class, RecordForms::readPlan, PLAN, compressed(PLAN)),
                Form.ofText(
                        "a slot",
                        IllegalArgumentException.class,
                        text -> Form.requireEqual(
                                SlotRecord.parse(text),
                                SlotRecord.parse(SlotRecord.parse(text).text())),
                        "2026-01-01T00:00:00Z 12 2026-01-01T00:00:01.5Z"),
                Form.ofText(
                        "a job",
                        IllegalArgumentException.class,
                        text -> Form.requireEqual(
                                JobRecordText.read(text),
                                JobRecordText.read(JobRecordText.write(JobRecordText.read(text)))),
                        JOB),
                lenient(
                        "internal.elections.history.TermHistoryText",
                        "read",
                        "2\thost-1\t2026-01-01T00:00:00Z\t-\tRESIGNED"),
                lenient("partition.MemberRecord", "parse", "mandate-member-1\tweight=2\tzone=a\tlabel.url=b"),
                lenient("partition.WorkloadSettings", "parse", "paused\npin\t3\thost-1\ndrain\thost-2"),
                lenient(
                        "internal.elections.origin.MoveRecord",
                        "parse",
                        "mandate-move-1\nmove\tshop\t9\tb\nearlier\ta\narrival\t3\t9\t2\tspread\nformer\tstore"),
                lenient(
                        "internal.elections.origin.MoveRecord",
                        "parse",
                        "mandate-move-1\nmove\tshop\t9\tb\ndeparture\t4\ta%09b"),
                lenient(
                        "internal.elections.origin.TransitRecord",
                        "parse",
                        "mandate-transit-1\ntransit\ta\tb\tm\t4\tspread\t0\t\nheld\tb%2F1\t2027-01-01T00:00:00Z"),
                lenient("guard.http.Lineage", "parse", "abc.d-e_f"),
                guardedFile(),
                guardedObject());
    }

    private static Form rewritten(String type, String seed) {
        Hidden read = Hidden.method("election." + type, "of", 1);
        Hidden write = Hidden.method("election." + type, "content", 0);
        return Form.ofText(
                type,
                IllegalArgumentException.class,
                text -> Form.requireEqual(read.call(text), read.call(write.on(read.call(text)))),
                seed);
    }

    /** These skip what they do not know, which a later release may have written. */
    private static Form lenient(String type, String method, String seed) {
        return Form.ofText(type, Form.NeverRefused.class, Hidden.method("election." + type, method, 1)::call, seed);
    }

    private static void readPlan(String text) {
        Plan.partitionsOf(text);
        Plan plan = Plan.parse(text);
        Form.requireEqual(plan, Plan.parse(plan.text()));
    }

    private static String compressed(String plan) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new DeflaterOutputStream(bytes)) {
            out.write(plan.getBytes(StandardCharsets.UTF_8));
        }
        return "mandate-plan-1z " + Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    private static Form guardedFile() throws Exception {
        String type = "election.guard.file.Revision";
        Object retention = Hidden.constructor("election.guard.file.CompletedOperation$Retention", 2)
                .call(Duration.ofDays(400), 12);
        Object operation = Hidden.constructor("election.guard.file.CompletedOperation", 4)
                .call("invoice-1", "paid", Instant.EPOCH, retention);
        Object content =
                Hidden.constructor("election.guard.file.FileContent", 1).call((Object) new byte[3]);
        Object revision =
                Hidden.constructor(type, 4).call(3L, new Fence("billing", 40, 77), List.of(operation), content);
        Hidden decode = Hidden.method(type, "decode", 3);
        return new Form(
                "a guarded file",
                FileDamagedException.class,
                input -> decode.call(input, 3L, Path.of("v3")),
                List.of((byte[]) Hidden.method(type, "encoded", 0).on(revision)));
    }

    private static Form guardedObject() throws Exception {
        String type = "election.guard.http.Stamp";
        String done = "election.guard.http.DoneOperations";
        Object operations =
                Hidden.method(done, "with", 2).on(Hidden.constructor(done, 1).call(List.of()), "invoice-1", "paid");
        Hidden isOn = Hidden.method(type, "isOn", 2);
        Hidden readOperations = Hidden.method(type, "operations", 1);
        Hidden unpack = Hidden.method(type, "unpack", 2);
        return new Form(
                "a guarded object",
                IOException.class,
                input -> {
                    try {
                        if ((Boolean) isOn.call(input, "w")) {
                            readOperations.call((Object) input);
                            unpack.call(input, 1 << 20);
                        }
                    } catch (IOException damaged) {
                        throw new IOException("the guard names the object and the remedy", damaged);
                    }
                },
                List.of((byte[]) Hidden.method(type, "pack", 3).call(new byte[3], "w", operations)));
    }
}
