package io.mandate.verify.differential.source;

import com.google.protobuf.Message;
import io.mandate.verify.differential.step.Step;
import io.mandate.verify.differential.step.UnaryCall;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** A fixed sequence of steps. Each is created in its turn, from the answers so far. */
final class Scenario {
    private final List<Function<Model, Step>> steps = new ArrayList<>();

    List<Function<Model, Step>> steps() {
        return steps;
    }

    Scenario step(Step step) {
        steps.add(model -> step);
        return this;
    }

    Scenario step(Function<Model, Step> step) {
        steps.add(step);
        return this;
    }

    Scenario call(UnaryCall call, Message request) {
        return step(new Step.Call(call, request));
    }

    Scenario call(UnaryCall call, Message.Builder request) {
        return call(call, request.build());
    }

    Scenario call(UnaryCall call, Function<Model, Message.Builder> request) {
        return step(model -> new Step.Call(call, request.apply(model).build()));
    }

    Scenario sync() {
        return step(new Step.WatchSync());
    }
}
