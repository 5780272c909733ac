package io.mandate.server.comparison;

import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/**
 * Collects the keyspace hashes that the members report in one {@link ReplicaComparison}, and determines whether a
 * majority agrees and which members differ from it. Pure; not thread-safe.
 */
final class Hashes {
    private final List<Long> voters;
    private final Map<Long, Long> byMember = new TreeMap<>();

    /** @param voters the voters at the moment at which the data were captured */
    Hashes(List<Long> voters) {
        this.voters = voters;
    }

    void add(long member, long hash) {
        byMember.putIfAbsent(member, hash);
    }

    /** The members whose hash differs from the voting majority's hash; none while no hash has a majority. */
    List<Long> oddMembers() {
        OptionalLong right = ofMajority();
        return byMember.entrySet().stream()
                .filter(reported -> right.isPresent() && reported.getValue() != right.getAsLong())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The voters that have reported, if they differ and no hash has a majority; otherwise none. */
    List<Long> disputingVoters() {
        List<Long> reported = voters.stream().filter(byMember::containsKey).toList();
        boolean differ = reported.stream().map(byMember::get).distinct().count() > 1;
        return differ && ofMajority().isEmpty() ? reported : List.of();
    }

    boolean hasMajority() {
        return ofMajority().isPresent();
    }

    boolean isComplete() {
        return byMember.keySet().containsAll(voters);
    }

    /** Whether all voters have reported, and all reported hashes are equal, including those of learners. */
    boolean isUnanimous() {
        return isComplete() && Set.copyOf(byMember.values()).size() == 1;
    }

    private OptionalLong ofMajority() {
        return byMember.values().stream()
                .filter(hash -> voters.stream()
                                .filter(voter -> hash.equals(byMember.get(voter)))
                                .count()
                        > voters.size() / 2)
                .mapToLong(Long::longValue)
                .findFirst();
    }

    @Override
    public String toString() {
        return byMember.entrySet().stream()
                .map(reported -> Long.toHexString(reported.getKey()) + ":" + Long.toHexString(reported.getValue()))
                .toList()
                .toString();
    }
}
