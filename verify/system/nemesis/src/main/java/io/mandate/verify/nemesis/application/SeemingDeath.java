package io.mandate.verify.nemesis.application;

import io.mandate.verify.nemesis.worker.Worker;

/** A fault in which the store has seen the connections of a living instance close. */
record SeemingDeath(String instance, long fromNanos, long toNanos) {
    /** Whether a term of this holder may have a successor at this time. It can outlast the fault by a TTL. */
    boolean allowsOverlap(String holder, long nanos) {
        return holder.equals(instance) && nanos >= fromNanos && nanos <= toNanos + Worker.TTL.toNanos();
    }
}
