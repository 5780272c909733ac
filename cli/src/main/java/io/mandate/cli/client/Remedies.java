package io.mandate.cli.client;

/** What a user can do if no member is reached, in terms of the options that the command has. */
public record Remedies(String unreachable, String tls) {
    /** For the options of {@link RequestOptions}. */
    static final Remedies OF_ENDPOINTS = new Remedies(
            "is the store running? 'mandate dev' starts one here, --endpoints names another",
            "check http or https, --cacert and --cert; a node logs why it refuses");

    /** For an option whose address has all settings. */
    public static Remedies ofAddress(String option) {
        return new Remedies(
                "is the store running at the address of " + option + "?",
                "check http or https in " + option + ", and its ?cacert=FILE&cert=FILE&key=FILE; a node logs why it"
                        + " refuses");
    }
}
