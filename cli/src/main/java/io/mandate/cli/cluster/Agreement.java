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
 * Checks whether the endpoints of {@code mandate status} belong to one store, by comparing their cluster ids, members
 * and leaders. An endpoint without a leader may be out of date, so only its cluster id is compared.
 */
final class Agreement {
    // These maps hold each distinct answer, with the first endpoint that has given it.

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

    /**
     * Records an endpoint's member list. Names and client URLs are compared too, because copies of one node have the
     * same ids and peer URLs.
     */
    void add(String endpoint, List<Member> listed) {
        members.putIfAbsent(
                listed.stream()
                        .map(member -> Long.toHexString(member.getID()) + " " + member.getName() + " "
                                + member.getPeerURLsList() + " " + member.getClientURLsList())
                        .sorted()
                        .collect(Collectors.joining(", ")),
                endpoint);
    }

    /**
     * Whether the endpoints disagree only on members or leaders, which may be the brief effect of an election or a
     * change of members.
     */
    boolean mayComeSoon() {
        return clusters.size() == 1 && difference().isPresent();
    }

    /** Returns what the endpoints disagree on and what to check; empty if they agree. */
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
