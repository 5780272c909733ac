package io.mandate.verify.differential;

import io.grpc.Status;
import io.mandate.verify.differential.step.Step;
import io.mandate.verify.differential.step.StepAnswer;
import java.util.List;

/**
 * A deliberate difference from etcd. It is counted, not reported, and documented under the same id in
 * docs/server/etcd-compatibility.md.
 *
 * @param id short name
 * @param reason why Mandate differs from etcd
 * @param matcher recognizes the difference, as narrowly as possible
 */
record DeliberateDifference(String id, String reason, Matcher matcher) {
    /** All deliberate differences of Mandate. */
    static final List<DeliberateDifference> ALL = List.of(
            new DeliberateDifference(
                    "unknown-sort-order",
                    "etcd 3.5 returns an unsorted answer, 3.6 refuses as Mandate does: a client that requests an order "
                            + "must not get an arbitrary one",
                    refused("etcdserver: invalid sort option")),
            new DeliberateDifference(
                    "unknown-compare",
                    "in etcd an unknown result always holds: a comparison that the server does not know must not let a "
                            + "write through",
                    refused("mandate: unknown result or target in compare")),
            new DeliberateDifference(
                    "order-among-equals",
                    "etcd sorts by an unstable method: keys that are equal in the field sorted by come in any "
                            + "order, here in that of the keys",
                    EqualKeys::differInOrderOnly),
            new DeliberateDifference(
                    "message-too-large-text",
                    "the refusal comes from the gRPC library, which determines its text; the code is the same",
                    (step, left, right) -> left.code() == Status.Code.RESOURCE_EXHAUSTED
                            && right.code() == Status.Code.RESOURCE_EXHAUSTED
                            && left.text().startsWith("grpc: received message larger than max")));

    /** Mandate refuses with this text a request that etcd accepts. */
    private static Matcher refused(String text) {
        return (step, left, right) -> left.isOk()
                && right.code() == Status.Code.INVALID_ARGUMENT
                && right.text().equals(text);
    }

    /** Decides whether two different answers are the deliberate difference. */
    @FunctionalInterface
    interface Matcher {
        boolean matches(Step step, StepAnswer left, StepAnswer right);
    }
}
