package io.mandate.console.view;

/**
 * The state of a job's run that has a recorded start but no recorded end. A leader that dies cannot record the end, so
 * the state is derived from whether the term that started the run is still current.
 *
 * @apiNote For integrations.
 */
public enum RunState {
    /** Its term is the election's current one. */
    RUNNING,
    /** It is not known whether its term lasts. */
    UNCONFIRMED,
    /** Its term has ended. */
    CUT_OFF;

    /**
     * Derives a run's state from the token of the election's leader. A leader's token that is smaller than the run's
     * does not prove that the run has ended: the leader may have been read before the job, or without the moves that
     * raise its token.
     *
     * @param leaderToken 0 if the election has no leader
     * @param isConfirmed whether the leader, or the lack of one, is known
     */
    public static RunState of(long runToken, long leaderToken, boolean isConfirmed) {
        if (leaderToken > runToken) {
            return CUT_OFF;
        } else if (!isConfirmed) {
            return UNCONFIRMED;
        }
        return leaderToken == 0 ? CUT_OFF : RUNNING;
    }
}
