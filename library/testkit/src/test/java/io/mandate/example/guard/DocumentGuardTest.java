package io.mandate.example.guard;

import io.mandate.election.guard.Guard;
import io.mandate.testkit.GuardConformance;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/** A service in memory stands for the real one, which the test of a real guard talks to. */
class DocumentGuardTest extends GuardConformance<DocumentDraft> {
    private final Documents service = new Documents() {
        private final ConcurrentMap<String, Document> all = new ConcurrentHashMap<>();

        @Override
        public Document read(String name) {
            return all.getOrDefault(name, Document.EMPTY);
        }

        @Override
        public boolean replace(String name, Document seen, Document next) {
            return seen.equals(Document.EMPTY) ? all.putIfAbsent(name, next) == null : all.replace(name, seen, next);
        }
    };

    @Override
    protected Guard<DocumentDraft> open() {
        return new DocumentGuard(service, "prices");
    }

    @Override
    protected Guard<DocumentDraft> openLosingAnAnswer() {
        Documents losing = new Documents() {
            @Override
            public Document read(String name) {
                return service.read(name);
            }

            @Override
            public boolean replace(String name, Document seen, Document next) {
                service.replace(name, seen, next);
                throw new IllegalStateException("connection reset");
            }
        };
        return new DocumentGuard(losing, "prices");
    }

    @Override
    protected void append(DocumentDraft document, String entry) {
        document.write(document.text() + entry + "\n");
    }

    @Override
    protected List<String> entries() {
        return service.read("prices").text().lines().toList();
    }
}
