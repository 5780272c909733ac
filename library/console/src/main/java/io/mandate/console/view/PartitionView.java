package io.mandate.console.view;

import io.mandate.election.spi.KeyLayout;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Builds the console's view of partitioned workloads: a table of them, and the owner of each partition of the selected
 * one.
 *
 * @apiNote For integrations.
 */
public final class PartitionView {
    private static final int NO_OWNER = -1;

    private PartitionView() {}

    public static Fields of(ElectionIndex index, Query request, Viewer viewer) {
        List<String> names = ElectionIndex.among(index.workloads().keySet(), request, viewer);
        Fields view = new Fields().with("total", names.size()).with("notice", index.notice());
        for (String name : names.subList(0, Math.min(Views.ROWS_MAX, names.size()))) {
            view.add(
                    "workloads",
                    new Fields()
                            .with("name", name)
                            .with("partitions", index.workloads().getOrDefault(name, 0))
                            .with("owned", index.owned(name)));
        }
        if (!names.isEmpty()) {
            view.with("map", map(index, names.contains(request.name()) ? request.name() : names.getFirst()));
        }
        return view;
    }

    private static Fields map(ElectionIndex index, String workload) {
        Fields map = new Fields().with("name", workload);
        Map<ByteBuffer, Integer> members = new LinkedHashMap<>();
        int partitions = index.workloads().getOrDefault(workload, 0);
        for (int partition = 0; partition < partitions; partition++) {
            List<StoredKey> candidates = index.candidates(KeyLayout.electionOfPartition(workload, partition));
            if (candidates.isEmpty()) {
                map.add("owners", NO_OWNER);
                continue;
            }
            byte[] owner = candidates.getFirst().value();
            map.add("owners", members.computeIfAbsent(ByteBuffer.wrap(owner), first -> {
                map.add("members", Views.shortened(owner));
                return members.size();
            }));
        }
        return map;
    }
}
