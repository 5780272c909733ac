package io.mandate.verify.simulation.store;

/** Why less than everything was demanded of a seed. Such a seed is neither clean nor violated. */
public enum Excuse {
    /** Harm was done by a member on an old image, which had met nobody with proof of that. The seed ends there. */
    NO_PROOF("an old image without proof"),
    /** Disks were rolled back until none had some committed entry. The rest must be kept, and the store must serve. */
    NO_COPY("writes that no volume had"),
    /** A leader is elected against an entry or a term that only a learner still has. The seed ends there. */
    LEARNERS_COPY("writes that only a learner had"),
    /** A join was granted when its node had its volume again, and a group waited until the operator completed it. */
    LATE_JOIN("a join that was granted too late"),
    /** No leader could be elected without an absent member, because a healthy one had a possibly truncated log. */
    DOUBT("an election that waited");

    private final String text;

    Excuse(String text) {
        this.text = text;
    }

    @Override
    public String toString() {
        return text;
    }
}
