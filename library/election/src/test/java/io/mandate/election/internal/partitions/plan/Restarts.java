package io.mandate.election.internal.partitions.plan;

import io.mandate.election.internal.partitions.plan.PlanProperties.Planning;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/** A rolling restart: each member leaves and returns, one after another in random order. */
final class Restarts {
    private final int[] moves;

    Restarts(Planning planning, Plan first, Members members, SplittableRandom random) {
        moves = new int[first.partitions()];
        Plan now = first;
        for (int i : TestMembers.shuffled(random, members.members().size())) {
            String name = members.members().get(i).name();
            for (Members there : List.of(TestMembers.without(members, name), members)) {
                Plan next = planning.next(now, there);
                for (int partition = 0; partition < moves.length; partition++) {
                    moves[partition] += now.owner(partition).equals(next.owner(partition)) ? 0 : 1;
                }
                now = next;
            }
        }
    }

    /** The largest number of moves of one partition. */
    int mostMoves() {
        return Arrays.stream(moves).max().orElseThrow();
    }
}
