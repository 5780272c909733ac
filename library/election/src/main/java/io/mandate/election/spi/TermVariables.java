package io.mandate.election.spi;

import io.mandate.election.Term;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The environment variables in which {@code mandate run} and {@code mandate lock} tell their child its term. Two of
 * them have the names of the Spring starter's settings, so an application must be able to tell who has set them.
 *
 * @apiNote For integrations.
 */
public final class TermVariables {
    private static final String ELECTION = "MANDATE_ELECTION";
    private static final String CANDIDATE = "MANDATE_CANDIDATE";
    private static final String TOKEN = "MANDATE_TOKEN";

    /** The prefix of the variables that keep a value which the command has replaced. */
    private static final String FORMER = "MANDATE_FORMER_";

    /** The names of all these variables. */
    public static final Set<String> NAMES =
            Set.of(ELECTION, CANDIDATE, TOKEN, TermText.VARIABLE, formerOf(ELECTION), formerOf(CANDIDATE));

    private TermVariables() {}

    /** Returns the variables that a command with this environment adds for its child. */
    public static Map<String, String> of(Term term, Map<String, String> environment) {
        Map<String, String> added = new HashMap<>(settingsOf(term));
        Map<String, String> own = without(environment);
        settingsOf(term).keySet().stream()
                .filter(own::containsKey)
                .forEach(name -> added.put(formerOf(name), own.get(name)));
        added.put(TOKEN, Long.toString(term.token()));
        added.put(TermText.VARIABLE, TermText.of(term));
        return added;
    }

    /**
     * Returns an environment whose election and candidate are as before the command, unless a script has set them
     * since.
     */
    public static Map<String, String> without(Map<String, String> environment) {
        Map<String, String> own = new HashMap<>(environment);
        try {
            settingsOf(TermText.parse(environment.getOrDefault(TermText.VARIABLE, "")))
                    .forEach((name, value) -> own.computeIfPresent(
                            name, (_, found) -> found.equals(value) ? environment.get(formerOf(name)) : found));
        } catch (IllegalArgumentException noTerm) {
            // No command has started this process.
        }
        return own;
    }

    private static Map<String, String> settingsOf(Term term) {
        return Map.of(ELECTION, term.election(), CANDIDATE, term.candidate());
    }

    private static String formerOf(String name) {
        return name.replace("MANDATE_", FORMER);
    }
}
