package io.mandate.verify.differential.source;

import com.google.protobuf.ByteString;
import io.mandate.etcdapi.CompactionRequest;
import io.mandate.etcdapi.DeleteRangeRequest;
import io.mandate.etcdapi.PutRequest;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.verify.differential.step.Requests;
import java.util.ArrayList;
import java.util.List;

/** Random ranges, puts, deletes and compactions, some of them deliberately invalid. */
final class RandomKeyValues {

    /** Few keys, so that requests affect each other; with bytes that are not text. */
    private static final List<ByteString> KEYS = keys();

    private final SeededRandom random;
    private final Model model;

    RandomKeyValues(SeededRandom random, Model model) {
        this.random = random;
        this.model = model;
    }

    private static List<ByteString> keys() {
        List<ByteString> keys = new ArrayList<>();
        for (char letter = 'a'; letter <= 'e'; letter++) {
            keys.add(Requests.bytes(String.valueOf(letter)));
            for (int i = 0; i < 5; i++) {
                keys.add(Requests.bytes(letter + "/" + i));
            }
        }
        for (String odd : List.of(
                "\0", "\0\0", "\1", "a\0", "a\0b", "a/\u00ff", "b\u00ff", "\u00ff", "\u00ff\u00ff", "\u00ff\u00ffz")) {
            keys.add(Requests.bytes(odd));
        }
        keys.add(ByteString.copyFromUtf8("c/ключ"));
        keys.add(Requests.bytes("d/" + "long".repeat(100)));
        return List.copyOf(keys);
    }

    ByteString key() {
        if (random.chance(2)) {
            return ByteString.EMPTY;
        }
        return random.chance(4) ? Requests.bytes("e/new").concat(random.bytes(3)) : random.pick(KEYS);
    }

    /** Usually a single key or a prefix; sometimes everything, nothing, or an end before the begin. */
    ByteString rangeEnd(ByteString key) {
        int choice = random.below(100);
        if (choice < 40) {
            return ByteString.EMPTY;
        } else if (choice < 65) {
            return Requests.prefixEnd(key);
        } else if (choice < 85) {
            return random.pick(KEYS);
        } else if (choice < 96) {
            return Requests.ZERO;
        }
        return key;
    }

    ByteString value() {
        return random.chance(2) ? random.bytes(4096) : random.bytes(random.below(24));
    }

    RangeRequest range() {
        ByteString key = random.chance(8) ? Requests.ZERO : key();
        RangeRequest.Builder request = RangeRequest.newBuilder()
                .setKey(key)
                .setRangeEnd(rangeEnd(key))
                .setSerializable(random.chance(30))
                .setKeysOnly(random.chance(15))
                .setCountOnly(random.chance(10));
        if (random.chance(35)) {
            request.setLimit(random.pick(1L, 1L, 2L, 3L, 5L, 1000L, -1L, Long.MAX_VALUE));
        }
        if (random.chance(35)) {
            request.setRevision(readRevision());
        }
        if (random.chance(35)) {
            request.setSortOrderValue(random.below(3))
                    // An unknown target makes the process of etcd 3.5 crash.
                    .setSortTargetValue(random.below(5));
        }
        if (random.chance(20)) {
            filter(request);
        }
        return request.build();
    }

    PutRequest put() {
        PutRequest.Builder request =
                PutRequest.newBuilder().setKey(key()).setValue(value()).setPrevKv(random.chance(30));
        if (random.chance(20)) {
            request.setLease(lease());
        }
        if (random.chance(8)) {
            request.setIgnoreValue(true);
            if (random.chance(80)) {
                request.clearValue();
            }
        }
        if (random.chance(8)) {
            request.setIgnoreLease(true);
            if (random.chance(80)) {
                request.clearLease();
            }
        }
        return request.build();
    }

    DeleteRangeRequest deleteRange() {
        ByteString key = key();
        // Random range ends delete the whole store often enough.
        ByteString rangeEnd = random.chance(60) ? ByteString.EMPTY : rangeEnd(key);
        return DeleteRangeRequest.newBuilder()
                .setKey(key)
                .setRangeEnd(rangeEnd)
                .setPrevKv(random.chance(50))
                .build();
    }

    CompactionRequest compaction() {
        int choice = random.below(100);
        long revision;
        if (choice < 55) {
            // Not too close to the present, so that old revisions remain readable.
            long newest = Math.max(model.compactedRevision() + 1, model.revision() - 50);
            revision = random.between(model.compactedRevision() + 1, newest);
        } else if (choice < 65) {
            revision = model.revision();
        } else if (choice < 80) {
            revision = random.between(1, model.compactedRevision());
        } else if (choice < 90) {
            revision = model.revision() + random.pick(1, 2, 1000);
        } else {
            revision = random.pick(0L, -1L, -1000L, Long.MIN_VALUE, Long.MAX_VALUE);
        }
        // If a revision deletes a key and puts it again, etcd 3.5 loses the value in a compaction at that revision. Its
        // process then crashes in the next read of the key.
        while (model.mayChangeAKeyTwice(revision)) {
            revision--;
        }
        return CompactionRequest.newBuilder()
                .setRevision(revision)
                .setPhysical(random.chance(40))
                .build();
    }

    /** A revision to read at: usually one that can be read. */
    long readRevision() {
        int choice = random.below(100);
        if (choice < 65) {
            return random.between(Math.max(model.compactedRevision(), 1), model.revision());
        } else if (choice < 75) {
            return model.revision();
        } else if (choice < 85) {
            return Math.max(0, model.compactedRevision() - random.between(0, 5));
        } else if (choice < 95) {
            return model.revision() + random.between(1, 3);
        }
        return random.pick(-1L, Long.MIN_VALUE, Long.MAX_VALUE);
    }

    /** Usually the id of a live lease. */
    long lease() {
        return model.leases().isEmpty() || random.chance(8)
                ? random.pick(0L, 123_456_789L, -1L)
                : random.pick(model.leases());
    }

    private void filter(RangeRequest.Builder request) {
        long revision = random.between(1, model.revision() + 2);
        switch (random.below(5)) {
            case 0 -> request.setMinModRevision(revision);
            case 1 -> request.setMaxModRevision(revision);
            case 2 -> request.setMinCreateRevision(revision);
            case 3 -> request.setMaxCreateRevision(revision);
            default -> request.setMinModRevision(revision).setMaxModRevision(revision + random.below(20) - 2);
        }
    }
}
