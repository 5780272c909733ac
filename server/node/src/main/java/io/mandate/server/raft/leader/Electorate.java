package io.mandate.server.raft.leader;

import java.util.Map;
import java.util.stream.Collectors;

/**
 * The voters of a group and how many of them this member reaches. It is used to explain to the operator why the group
 * has no leader.
 *
 * @param connected the number of voters that are connected, including this member
 * @param awaited the peer URLs of the disconnected voters and learners due for promotion, except those given up, by
 *     hexadecimal id. An election must wait for them if it depends on a voter whose log is possibly truncated
 * @param possiblyTruncated whether this member may have lost what it acknowledged
 */
public record Electorate(int voters, int connected, Map<String, String> awaited, boolean possiblyTruncated) {
    /** Why these voters have no leader, and what would give them one. */
    String whyLeaderless() {
        int majority = voters / 2 + 1;
        if (voters == 0) {
            return "no leader has added this node to the group yet: check the logs of the other members";
        }
        if (connected < majority) {
            return "a majority is " + majority + " members: start the others, or repair the network between them;"
                    + " peer-refused or peer-rejected in a log says why a member is not accepted";
        }
        if (awaited.isEmpty()) {
            return "a majority is connected but elects no leader: check the logs of all members for errors, and for"
                    + " 'stalled' and 'disk-is-copy'";
        }
        String cause = possiblyTruncated
                ? "this member may have lost a write, by a power failure or an older image of its disk, so"
                : "a majority is connected but elects no leader. If one of them has logged log-in-doubt or"
                        + " disk-went-back,";
        String members = awaited.entrySet().stream()
                .map(member -> member.getKey() + " at " + member.getValue())
                .collect(Collectors.joining(" and "));
        return cause + " the election waits for member " + members + ", which may have the only copy. Start it with its"
                + " data directory. If that is lost for good, restart all other members with --give-up-members "
                + String.join(",", awaited.keySet());
    }
}
