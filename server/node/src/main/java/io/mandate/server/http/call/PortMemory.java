package io.mandate.server.http.call;

import io.mandate.server.memory.Allowance;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.memory.Share;
import io.mandate.server.meter.Refusals;
import java.util.function.BooleanSupplier;

/**
 * The memory limits that all calls on the client port share, over gRPC and the JSON gateway: for unary calls, streams,
 * requests in progress, and unsent responses. Each call draws on them through its {@link CallMemory}. Thread-safe.
 */
public record PortMemory(
        MemoryBudget budget,
        Allowance calls,
        Allowance streams,
        RequestQueue requests,
        UnsentAnswers unsent,
        GrpcInternals grpc,
        Refusals refusals) {

    public static PortMemory of(MemoryBudget budget, Refusals refusals, BooleanSupplier answersWait) {
        return new PortMemory(
                budget,
                budget.allowance(Share.CALLS),
                budget.allowance(Share.STREAMS),
                new RequestQueue(budget),
                new UnsentAnswers(budget.allowance(Share.UNSENT), refusals, answersWait, System::nanoTime),
                new GrpcInternals(),
                refusals);
    }
}
