package io.mandate.spring.boot.console;

import io.mandate.console.store.Refusal;
import io.mandate.console.view.Fields;
import io.mandate.outbox.Outbox;
import io.mandate.outbox.OutboxAdmin;
import java.util.NoSuchElementException;
import java.util.Optional;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.util.ClassUtils;

/**
 * The console's section for an application's outbox. The module of the outbox may be absent, so only this class names
 * it.
 */
record OutboxSection(OutboxAdmin admin) {
    private static final String OUTBOX = "io.mandate.outbox.Outbox";

    static Optional<OutboxSection> in(ListableBeanFactory beans) {
        return ClassUtils.isPresent(OUTBOX, OutboxSection.class.getClassLoader())
                ? Optional.ofNullable(beans.getBeanProvider(Outbox.class).getIfUnique())
                        .map(outbox -> new OutboxSection(outbox.admin()))
                : Optional.empty();
    }

    /** Returns the JSON of the handlers whose names have a prefix. */
    String view(String prefix, boolean mayDecide) {
        Fields view = new Fields()
                .with("node", "the application's database")
                .with("groups", 1)
                .with("has_leader", true)
                .with("may_steer", mayDecide)
                .with("now_millis", System.currentTimeMillis());
        refusing(() -> {
            admin.backlog().stream()
                    .filter(each -> each.handler().startsWith(prefix))
                    .forEach(each -> view.add("backlog", row(each)));
            admin.dead().stream()
                    .filter(each -> each.handler().startsWith(prefix))
                    .forEach(each -> view.add("dead", row(each)));
        });
        return new Fields().with("result", view).json();
    }

    private static Fields row(OutboxAdmin.Backlog backlog) {
        return new Fields()
                .with("handler", backlog.handler())
                .with("waiting", backlog.waiting())
                .with("oldest_millis", backlog.oldest().toMillis())
                .with("dead", backlog.dead());
    }

    private static Fields row(OutboxAdmin.DeadMessage message) {
        return new Fields()
                .with("id", message.id())
                .with("handler", message.handler())
                .with("attempts", message.attempts())
                .with("died_millis", message.died().toEpochMilli())
                .with("cause", message.cause())
                .with("is_late", message.keyMayBeForgotten());
    }

    void decide(String id, String action) {
        refusing(() -> {
            switch (action) {
                case "RETRY_MESSAGE" -> admin.retry(id, false);
                case "RETRY_LATE_MESSAGE" -> admin.retry(id, true);
                case "DISCARD_MESSAGE" -> admin.discard(id);
                default -> throw new IllegalStateException("a message has no such action");
            }
        });
    }

    private static void refusing(Runnable request) {
        try {
            request.run();
        } catch (RuntimeException failure) {
            int status = switch (failure) {
                case NoSuchElementException _ -> Refusal.NOT_FOUND;
                case IllegalStateException _ -> Refusal.BAD_REQUEST;
                default -> Refusal.STORE_UNAVAILABLE;
            };
            throw new Refusal(status, String.valueOf(failure.getMessage()));
        }
    }
}
