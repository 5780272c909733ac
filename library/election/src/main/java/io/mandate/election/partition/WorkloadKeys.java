package io.mandate.election.partition;

import io.mandate.election.internal.elections.queue.CandidateKeys;
import io.mandate.election.internal.elections.queue.Names;
import io.mandate.election.internal.partitions.plan.PlanKeys;
import io.mandate.election.store.Entry;

/**
 * The keys of a partitioned workload in the store.
 *
 * <pre>
 * orders/17/&lt;candidate&gt;              a candidate of partition 17's election
 * orders/members/host-7:&lt;candidate&gt;  a process named host-7; the first one is the member
 * orders/assignment/plan             which member should own which partition
 * orders/assignment/settings         what operators have set
 * </pre>
 *
 * @param workload the name of the workload
 */
record WorkloadKeys(String workload) {
    /** The longest name of a workload, in bytes. It leaves space for the suffixes of the workload's election names. */
    static final int WORKLOAD_BYTES_MAX = 100;

    static final int MEMBER_BYTES_MAX = 100;

    private static final String MEMBERS = "/members";

    WorkloadKeys {
        Names.requireKey("name of a workload", workload, WORKLOAD_BYTES_MAX);
        if (workload.endsWith(MEMBERS)) {
            throw new IllegalArgumentException("the name of a workload '" + workload + "' ends with '" + MEMBERS
                    + "', which the keys of another workload's members end with: choose another name");
        }
    }

    String election(int partition) {
        return PlanKeys.election(workload, partition);
    }

    String members() {
        return PlanKeys.members(workload);
    }

    String memberElection(String member) {
        return members() + member + CandidateKeys.MEMBER_END;
    }

    String assignment() {
        return PlanKeys.assignment(workload);
    }

    String plan() {
        return PlanKeys.plan(workload);
    }

    String settings() {
        return PlanKeys.settings(workload);
    }

    /** The partition of a candidate's key; -1 for any other key. */
    int partitionOf(String key) {
        int begin = workload.length() + 1;
        int end = key.indexOf('/', begin);
        String number = end < 0 ? "" : key.substring(begin, end);
        return number.matches("\\d{1,6}") ? Integer.parseInt(number) : -1;
    }

    /** The member's name in a key below {@link #members}; empty for any other key. */
    String memberOf(Entry entry) {
        String key = entry.key();
        int begin = members().length();
        int end = key.startsWith(members()) ? key.lastIndexOf(CandidateKeys.MEMBER_END) : -1;
        String name = end > begin ? key.substring(begin, end) : "";
        return CandidateKeys.isCandidate(memberElection(name), entry) ? name : "";
    }

    static void requireMember(String name) {
        Names.requireKey("name of a member", name, MEMBER_BYTES_MAX);
        if (name.indexOf('/') >= 0) {
            throw new IllegalArgumentException("the name of a member '" + name
                    + "' contains a slash, which separates the parts of keys: choose another name");
        }
    }
}
