package io.mandate.testkit;

import io.mandate.election.store.StoreException;
import io.mandate.election.store.Watch;
import io.mandate.election.store.records.CasGuarantees;
import io.mandate.election.store.records.CasStore;
import io.mandate.testkit.internal.tools.InMemoryCasStore;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** Connections to correct records, each with one fault that an adapter or its store may have. */
class BrokenRecords implements CasStore {
    private static final int MYSQL_TEXT_BYTES = 65_535;

    final InMemoryCasStore inner;

    BrokenRecords(InMemoryCasStore inner) {
        this.inner = inner;
    }

    @Override
    public CasGuarantees guarantees() {
        return inner.guarantees();
    }

    @Override
    public CompletionStage<VersionedRecord> read(String name) {
        return inner.read(name);
    }

    @Override
    public CompletionStage<List<VersionedRecord>> readAll(List<String> names) {
        return inner.readAll(names);
    }

    @Override
    public CompletionStage<Optional<String>> compareAndSet(
            String name, String expectedVersion, String content, String summary) {
        return inner.compareAndSet(name, expectedVersion, content, summary);
    }

    @Override
    public Watch watch(String name, Runnable changed) {
        return inner.watch(name, changed);
    }

    @Override
    public void close() {
        inner.close();
    }

    private static CompletionStage<Optional<String>> put(InMemoryCasStore records, String name, String content) {
        records.put(name, content);
        return records.read(name).thenApply(found -> Optional.of(found.version()));
    }

    /** As some servers with the interface of S3. */
    static CasStore ignoresConditions(InMemoryCasStore right) {
        return new BrokenRecords(right) {
            @Override
            public CompletionStage<Optional<String>> compareAndSet(
                    String name, String expectedVersion, String content, String summary) {
                return put(inner, name, content);
            }
        };
    }

    /** As other servers with the interface of S3. */
    static CasStore comparesBeforeItWrites(InMemoryCasStore right) {
        return new BrokenRecords(right) {
            @Override
            public CompletionStage<Optional<String>> compareAndSet(
                    String name, String expectedVersion, String content, String summary) {
                return inner.read(name)
                        .thenApplyAsync(
                                VersionedRecord::version, CompletableFuture.delayedExecutor(5, TimeUnit.MILLISECONDS))
                        .thenCompose(version -> version.equals(expectedVersion)
                                ? put(inner, name, content)
                                : CompletableFuture.completedStage(Optional.empty()));
            }
        };
    }

    static CasStore hasOneVersion(InMemoryCasStore right) {
        return new BrokenRecords(right) {
            @Override
            public CompletionStage<VersionedRecord> read(String name) {
                return inner.read(name).thenApply(found -> new VersionedRecord(found.content(), "1"));
            }

            @Override
            public CompletionStage<Optional<String>> compareAndSet(
                    String name, String expectedVersion, String content, String summary) {
                return put(inner, name, content).thenApply(version -> Optional.of("1"));
            }
        };
    }

    static CasStore readsStale(InMemoryCasStore right) {
        ConcurrentHashMap<String, VersionedRecord> before = new ConcurrentHashMap<>();
        return new BrokenRecords(right) {
            @Override
            public CompletionStage<VersionedRecord> read(String name) {
                return inner.read(name).thenApply(found -> {
                    VersionedRecord last = before.put(name, found);
                    return last == null ? found : last;
                });
            }
        };
    }

    static CasStore writesAscii(InMemoryCasStore right) {
        return writing(
                right, content -> new String(content.getBytes(StandardCharsets.US_ASCII), StandardCharsets.US_ASCII));
    }

    static CasStore cutsLongContents(InMemoryCasStore right) {
        return writing(right, content -> content.substring(0, Math.min(MYSQL_TEXT_BYTES, content.length())));
    }

    private static CasStore writing(InMemoryCasStore right, UnaryOperator<String> change) {
        return new BrokenRecords(right) {
            @Override
            public CompletionStage<Optional<String>> compareAndSet(
                    String name, String expectedVersion, String content, String summary) {
                return inner.compareAndSet(name, expectedVersion, change.apply(content), summary);
            }
        };
    }

    static CasStore refusesLongSummaries(InMemoryCasStore right) {
        return new BrokenRecords(right) {
            @Override
            public CompletionStage<Optional<String>> compareAndSet(
                    String name, String expectedVersion, String content, String summary) {
                return summary.length() > SUMMARY_CHARS_MAX / 2
                        ? CompletableFuture.failedStage(new StoreException("value too long for type varchar(100)"))
                        : inner.compareAndSet(name, expectedVersion, content, summary);
            }
        };
    }

    static CasStore hasNoAbsentRecords(InMemoryCasStore right) {
        return new BrokenRecords(right) {
            @Override
            public CompletionStage<VersionedRecord> read(String name) {
                return inner.read(name)
                        .thenApply(found -> found.isAbsent() ? new VersionedRecord("null", found.version()) : found);
            }
        };
    }

    /** As a store whose lists lag behind its writes. */
    static CasStore listsNothing(InMemoryCasStore right) {
        return new BrokenRecords(right) {
            @Override
            public CompletionStage<Set<String>> existing(String prefix) {
                return CompletableFuture.completedStage(Set.of());
            }
        };
    }

    static CasStore mayNotList(InMemoryCasStore right) {
        return new BrokenRecords(right) {
            @Override
            public CompletionStage<Set<String>> existing(String prefix) {
                return CompletableFuture.failedStage(new StoreException("the account may not list records"));
            }
        };
    }

    static CasStore shufflesBatches(InMemoryCasStore right) {
        return new BrokenRecords(right) {
            @Override
            public CompletionStage<List<VersionedRecord>> readAll(List<String> names) {
                return inner.readAll(names).thenApply(found -> {
                    List<VersionedRecord> shuffled = new ArrayList<>(found);
                    Collections.reverse(shuffled);
                    return shuffled;
                });
            }
        };
    }

    static CasStore neverCalls(InMemoryCasStore right) {
        return new BrokenRecords(right) {
            @Override
            public CasGuarantees guarantees() {
                return inner.guarantees().withWatches();
            }
        };
    }

    static CasStore answersWhenClosed(InMemoryCasStore right) {
        return new BrokenRecords(right) {
            @Override
            public void close() {
                // The test closes the others.
            }
        };
    }

    static CasStore changesItsGuarantees(InMemoryCasStore right) {
        return new BrokenRecords(right) {
            @Override
            public CasGuarantees guarantees() {
                return inner.guarantees().withPollMillisMin(System.nanoTime() & Long.MAX_VALUE);
            }
        };
    }
}
