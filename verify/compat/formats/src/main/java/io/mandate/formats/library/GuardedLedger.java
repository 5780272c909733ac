package io.mandate.formats.library;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import io.mandate.election.Term;
import io.mandate.election.guard.Guard;
import io.mandate.election.guard.GuardedWork;
import io.mandate.election.guard.file.FileDraft;
import io.mandate.election.guard.file.FileGuard;
import io.mandate.election.guard.http.Content;
import io.mandate.election.guard.http.ObjectDraft;
import io.mandate.election.guard.http.ObjectGuard;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.spi.TermText;
import io.mandate.formats.Release;
import io.mandate.formats.files.FileTrees;
import io.mandate.formats.stores.Database;
import io.mandate.formats.stores.Documents;
import io.mandate.formats.stores.HttpStore;
import io.mandate.formats.stores.ObjectProtocol;
import io.mandate.formats.stores.Saved;
import io.mandate.formats.stores.Topics;
import io.mandate.guard.kafka.KafkaDraft;
import io.mandate.guard.kafka.KafkaGuard;
import io.mandate.store.mongodb.MongoDocumentGuard;
import io.mandate.store.mongodb.MongoGuard;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.bson.Document;

/** A text that grows by lines, under one of the guards. */
public final class GuardedLedger<R> implements AutoCloseable {
    public static final String ELECTION = "billing/eu wést";
    public static final long TOKEN = 40;

    /** The operations of a fixture, with their results. Each appends its id to the ledger. */
    public static final SortedMap<String, String> RESULTS = Collections.unmodifiableSortedMap(
            new TreeMap<>(Map.of("invoice 1 ü", "paid: 12 €\nthanks", "invoice 2", "")));

    /** The fixtures grow old, and their operations must not be forgotten for it. */
    private static final Duration RETENTION = Duration.ofDays(3_653);

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final String WRITERS = "writers.txt";

    /** The guards, and the names of their fixtures. */
    public enum Kind {
        FILE("file", Release.FIRST),
        OBJECT("object.json", Release.FIRST),
        H2("h2.sql", Release.FIRST),
        POSTGRESQL("postgresql.sql", Release.FIRST),
        MARIADB("mariadb.sql", Release.FOURTH),
        MYSQL("mysql.sql", Release.FOURTH),
        MONGODB("mongodb.json", Release.THIRD),
        MONGODB_DOCUMENT("mongodb-document.json", Release.THIRD),
        /** A document whose guard has a client, and so keeps a second fence. */
        MONGODB_TWO_FENCES("mongodb-two-fences.json", Release.FOURTH),
        KAFKA("kafka.json", Release.THIRD);

        private final String file;
        private final Release since;

        Kind(String file, Release since) {
            this.file = file;
            this.since = since;
        }

        /** The first release that has the guard. */
        public Release since() {
            return since;
        }

        /** Whether it needs a server that the build does not ship. */
        public boolean needsServer() {
            return compareTo(MARIADB) >= 0;
        }

        public Path in(Path fixtures) {
            return fixtures.resolve(file);
        }
    }

    /** Appends a line within a guarded write. */
    private interface Append<R> {
        void to(R resource, String line) throws Exception;
    }

    private final Saved place;
    private final Guard<R> guard;
    private final Append<R> append;
    private final Callable<String> text;

    private GuardedLedger(Saved place, Guard<R> guard, Append<R> append, Callable<String> text) {
        this.place = place;
        this.guard = guard;
        this.append = append;
        this.text = text;
    }

    /** Writes a fixture, and returns the term of its last write. */
    public static Term write(Kind kind, Path fixtures, Path scratch) throws Exception {
        try (GuardedLedger<?> ledger = empty(kind, scratch);
                Terms terms = new Terms()) {
            if (ledger.guard instanceof JdbcGuard tables && ledger.place instanceof Database database) {
                tables.createTables();
                database.createLedger();
            } else if (ledger.guard instanceof KafkaGuard<?, ?> topics) {
                topics.createTopic();
            }
            ledger.append(terms.of(ELECTION, TOKEN - 10), "first");
            Term term = terms.of(ELECTION, TOKEN);
            RESULTS.forEach((id, result) -> ledger.once(term, id, result));
            if (kind == Kind.MONGODB) {
                // Only a crash within a transaction leaves a document in the collection of writers.
                ledger.guard.update(term, session -> {
                    ledger.place.save(kind.in(fixtures));
                    return "";
                });
            } else {
                ledger.place.save(kind.in(fixtures));
            }
            return term;
        }
    }

    /** Saves the terms of the last writes, each as a value of {@code MANDATE_TERM}. */
    public static void saveWriters(Map<Kind, Term> writers, Path fixtures) throws IOException {
        Files.write(
                fixtures.resolve(WRITERS),
                writers.entrySet().stream()
                        .map(writer -> writer.getKey().file + " " + TermText.of(writer.getValue()))
                        .toList());
    }

    /** The term of a fixture's last write, as a value of {@code MANDATE_TERM}. */
    public static String writerOf(Kind kind, Path fixtures) throws IOException {
        return Files.readAllLines(fixtures.resolve(WRITERS)).stream()
                .filter(line -> line.startsWith(kind.file + " "))
                .map(line -> line.substring(kind.file.length() + 1))
                .findAny()
                .orElseThrow();
    }

    /** A copy of a fixture. */
    public static GuardedLedger<?> open(Kind kind, Path fixtures, Path scratch) throws Exception {
        GuardedLedger<?> ledger = empty(kind, scratch);
        ledger.place.load(kind.in(fixtures));
        return ledger;
    }

    private static GuardedLedger<?> empty(Kind kind, Path scratch) throws Exception {
        return switch (kind) {
            case FILE -> inFile(scratch);
            case OBJECT -> inObject(new HttpStore(new ObjectProtocol()));
            case H2 -> inTable(Database.h2());
            case POSTGRESQL -> inTable(Database.postgresql());
            case MARIADB -> inTable(Database.mariaDb());
            case MYSQL -> inTable(Database.mySql());
            case MONGODB -> inCollection(new Documents());
            case MONGODB_DOCUMENT -> inDocument(new Documents(), false);
            case MONGODB_TWO_FENCES -> inDocument(new Documents(), true);
            case KAFKA -> inTopic(new Topics());
        };
    }

    private static GuardedLedger<FileDraft> inFile(Path scratch) throws Exception {
        FileGuard guard =
                FileGuard.at(Files.createDirectories(scratch).resolve("ledger")).retention(RETENTION, 100);
        Saved directory = new Saved() {
            @Override
            public void save(Path fixture) throws Exception {
                FileTrees.copy(scratch, fixture);
            }

            @Override
            public void load(Path fixture) throws Exception {
                FileTrees.copy(fixture, scratch);
            }

            @Override
            public void close() {}
        };
        return new GuardedLedger<>(
                directory,
                guard,
                (file, line) -> file.write(file.text() + line),
                () -> guard.read().orElseThrow().text());
    }

    private static GuardedLedger<ObjectDraft> inObject(HttpStore server) {
        ObjectGuard guard =
                ObjectGuard.on(HttpClient.newHttpClient()).build(server.uri().resolve("/ledger"));
        return new GuardedLedger<>(
                server,
                guard,
                (object, line) -> object.write(Content.utf8(object.content().utf8() + line)),
                () -> guard.read().orElseThrow().content().utf8());
    }

    private static GuardedLedger<Connection> inTable(Database database) {
        JdbcGuard guard = JdbcGuard.on(database.source())
                .resource("ledger")
                .retention(RETENTION, 100)
                .build();
        return new GuardedLedger<>(database, guard, Database::appendToLedger, database::ledger);
    }

    private static GuardedLedger<ClientSession> inCollection(Documents server) {
        MongoGuard guard = MongoGuard.on(server.client(), Documents.DATABASE)
                .resource("ledger")
                .retention(RETENTION)
                .timeout(TIMEOUT)
                .build();
        MongoCollection<Document> lines = server.collection("ledger");
        return new GuardedLedger<>(
                server,
                guard,
                (session, line) -> lines.insertOne(
                        session, new Document("_id", lines.countDocuments(session)).append("line", line)),
                () -> String.join(
                        "",
                        lines.find()
                                .sort(new Document("_id", 1))
                                .map(found -> found.getString("line"))
                                .into(new ArrayList<>())));
    }

    private static GuardedLedger<Document> inDocument(Documents server, boolean hasClient) {
        MongoCollection<Document> ledgers = server.collection("ledgers");
        MongoDocumentGuard guard = (hasClient
                        ? MongoDocumentGuard.on(server.client(), ledgers, "ledger")
                        : MongoDocumentGuard.on(ledgers, "ledger"))
                .withTimeout(TIMEOUT);
        return new GuardedLedger<>(
                server,
                guard,
                (document, line) -> document.put("text", document.get("text", "") + line),
                () -> guard.read().orElseThrow().getString("text"));
    }

    private static GuardedLedger<KafkaDraft<String, String>> inTopic(Topics server) {
        return new GuardedLedger<>(
                server,
                KafkaGuard.on(server.settings(), new StringSerializer(), new StringSerializer())
                        .resource("ledger")
                        .build(),
                (draft, line) -> draft.send(new ProducerRecord<>("ledger", "line", line)),
                () -> server.committed("ledger").stream()
                        .map(Topics.Message::value)
                        .collect(Collectors.joining()));
    }

    public String text() throws Exception {
        return text.call();
    }

    public void append(Term term, String line) {
        guard.update(term, appending(line, ""));
    }

    public String once(Term term, String operationId, String result) {
        return guard.once(term, operationId, appending(operationId, result));
    }

    private GuardedWork<R, String> appending(String line, String result) {
        return resource -> {
            append.to(resource, line + "\n");
            return result;
        };
    }

    @Override
    public void close() throws IOException {
        if (guard instanceof KafkaGuard<?, ?> producer) {
            producer.close();
        }
        place.close();
    }
}
