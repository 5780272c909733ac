package io.mandate.cli.cluster;

import io.mandate.etcdapi.Member;
import io.mandate.etcdapi.StatusResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Whether the endpoints of {@code mandate status} are one store. An endpoint without a leader may be out of date, so
 * only its cluster counts.
 */
final class Agreement {
    // Each answer, with the first endpoint that has given it.

    private final Map<Long, String> clusters = new LinkedHashMap<>();
    private final Map<String, String> members = new LinkedHashMap<>();
    private final Map<Integer, Map<String, String>> leadersByGroup = new TreeMap<>();

    void add(String endpoint, int group, StatusResponse status) {
        clusters.putIfAbsent(status.getHeader().getClusterId(), endpoint);
        if (status.getLeader() != 0) {
            leadersByGroup
                    .computeIfAbsent(group, number -> new LinkedHashMap<>())
                    .putIfAbsent(Long.toHexString(status.getLeader()), endpoint);
        }
    }

    /** Copies of one node have the same ids and peer URLs, and differ only in their names or client URLs. */
    void add(String endpoint, List<Member> listed) {
        members.putIfAbsent(
                listed.stream()
                        .map(member -> Long.toHexString(member.getID()) + " " + member.getName() + " "
                                + member.getPeerURLsList() + " " + member.getClientURLsList())
                        .sorted()
                        .collect(Collectors.joining(", ")),
                endpoint);
    }

    /** Whether there is a difference that an election or a change of members causes for a moment. */
    boolean mayComeSoon() {
        return clusters.size() == 1 && difference().isPresent();
    }

    /** What the endpoints disagree on, and what to check. */
    Optional<String> difference() {
        if (clusters.size() > 1) {
            return Optional.of(String.join(" and ", clusters.values())
                    + " belong to different clusters: check the endpoints,"
                    + " and whether a node was started on an empty disk");
        }
        if (members.size() > 1) {
            return Optional.of(differing("members", members));
        }
        return leadersByGroup.entrySet().stream()
                .filter(group -> group.getValue().size() > 1)
                .map(group -> differing("leader of group " + group.getKey(), group.getValue()))
                .findFirst();
    }

    private static String differing(String what, Map<String, String> answers) {
        return "the endpoints disagree on the " + what + ": "
                + answers.entrySet().stream()
                        .map(answer -> answer.getValue() + " has " + answer.getKey())
                        .collect(Collectors.joining("; "))
                + ". If that lasts, they are separate stores with one cluster id: check whether a node was restored"
                + " without --initial-cluster, copied, or started on an empty disk";
    }
}
