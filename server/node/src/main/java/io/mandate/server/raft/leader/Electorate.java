package io.mandate.server.raft.leader;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The voters of a group and how many of them this member reaches. It is used to explain to the operator why the group
 * has no leader.
 *
 * @param connected the number of voters that are connected, including this member
 * @param awaited the peer URLs of the disconnected voters, and of disconnected learners that are due for promotion,
 *     except for members that were given up, by hexadecimal id. An election must wait for them if it depends on a voter
 *     whose log is possibly truncated
 * @param displaced for each member that has connected from an earlier peer URL again, the URLs to which it had moved in
 *     between, by hexadecimal id
 */
public record Electorate(
        int voters, int connected, Map<String, String> awaited, Map<String, List<String>> displaced, Loss ownLoss) {
    /** What this member may have lost after acknowledging it. */
    public enum Loss {
        NONE,
        LAST_WRITE,
        /**
         * The disk was rolled back: another member has seen a later state of it. This member cannot know where the
         * newer data directory is.
         */
        OLDER_DISK
    }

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
        String waits = "the election waits for member "
                + awaited.entrySet().stream()
                        .map(member -> member.getKey() + " at " + member.getValue())
                        .collect(Collectors.joining(" and "))
                + ", which may have the only copy. Start it with its data directory. ";
        return switch (ownLoss) {
            case NONE ->
                "a majority is connected but elects no leader. If one of them has logged log-in-doubt or"
                        + " disk-went-back, " + waits + lastResort();
            case LAST_WRITE ->
                "this member may have lost a write, by a power failure or an older image of its disk, so " + waits
                        + lastResort();
            case OLDER_DISK ->
                "this member's data directory is an older copy. If the member has run elsewhere since,"
                        + " stop this process, and run that one. Otherwise " + waits
                        + "If that is lost for good, follow"
                        + " the no-leader line of a member that has not logged disk-went-back";
        };
    }

    /**
     * Returns the advice to give up the missing members. That loses writes, so the text first names every other data
     * directory that may have them.
     */
    private String lastResort() {
        String others = displaced.entrySet().stream()
                .map(member -> "Member " + member.getKey() + " had moved to " + String.join(" and ", member.getValue())
                        + ", whose data directory may have a copy too: stop its process at the earlier address, and"
                        + " run the moved one. ")
                .collect(Collectors.joining());
        return others + (others.isEmpty() ? "If that is" : "Only if all these directories are")
                + " lost for good, restart all other members with --give-up-members "
                + String.join(",", awaited.keySet());
    }
}
