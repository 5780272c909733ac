package io.mandate.cli.client;

/**
 * The advice in the error message if no member is reached, worded for the options that the command has.
 *
 * @param unreachable the advice if the store seems to be down
 * @param tls the advice if the failure looks like a TLS problem
 */
public record Remedies(String unreachable, String tls) {
    /** The advice for commands that have the options of {@link RequestOptions}. */
    static final Remedies OF_ENDPOINTS = new Remedies(
            "is the store running? 'mandate dev' starts one here, --endpoints names another",
            "check http or https, --cacert and --cert; a node logs why it refuses");

    /** Returns the advice for a command whose option takes the address and the TLS settings in one URL. */
    public static Remedies ofAddress(String option) {
        return new Remedies(
                "is the store running at the address of " + option + "?",
                "check http or https in " + option + ", and its ?cacert=FILE&cert=FILE&key=FILE; a node logs why it"
                        + " refuses");
    }
}
