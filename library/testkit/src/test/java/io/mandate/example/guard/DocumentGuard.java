package io.mandate.example.guard;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.guard.Guard;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.GuardedWork;
import io.mandate.election.guard.OutcomeUnknownException;
import org.jspecify.annotations.Nullable;

/** Guards a document of a service that offers compare-and-set. */
final class DocumentGuard implements Guard<DocumentDraft> {
    private static final int TRIES_MAX = 100;

    private final Documents service;
    private final String name;

    DocumentGuard(Documents service, String name) {
        this.service = service;
        this.name = name;
    }

    @Override
    public <T extends @Nullable Object> T update(Term term, GuardedWork<DocumentDraft, T> work) {
        for (int tries = 0; tries < TRIES_MAX; tries++) {
            Document seen = service.read(name);
            Fence fence = seen.fence().admit(name, term); // throws if the token is smaller than the largest
            DocumentDraft draft = new DocumentDraft(seen);
            T result = run(term, work, draft);
            if (replace(seen, new Document(draft.text(), fence, draft.operations))) {
                return result;
            }
        }
        throw GuardException.nothingWritten(name, "others were faster " + TRIES_MAX + " times; try again", null);
    }

    @Override
    public String once(Term term, String operationId, GuardedWork<DocumentDraft, String> operation) {
        Guard.requireName("operation id", operationId);
        return update(term, draft -> {
            String before = draft.operations.get(operationId);
            if (before != null) {
                return before;
            }
            String result = Guard.requireResult(operationId, operation.run(draft));
            draft.operations.put(operationId, result);
            return result;
        });
    }

    private boolean replace(Document seen, Document next) {
        try {
            return service.replace(name, seen, next);
        } catch (RuntimeException noAnswer) {
            throw new OutcomeUnknownException(name, "the service failed; repeat by once(…), or read first", noAnswer);
        }
    }

    private <T extends @Nullable Object> T run(Term term, GuardedWork<DocumentDraft, T> work, DocumentDraft draft) {
        try {
            return work.run(draft);
        } catch (Exception failed) {
            throw GuardException.unchecked(name, term, failed);
        }
    }
}
