package io.mandate.verify.differential;

/**
 * An answer in which the servers differ, or a guarantee that one of them violated.
 *
 * @param stepNumber counted from 1
 * @param request the request
 * @param left the complete answer of the left server
 * @param right the complete answer of the right server
 */
record Difference(int stepNumber, String request, String left, String right) {
    private static final int CONTEXT_CHARACTERS = 60;

    @Override
    public String toString() {
        return "step " + stepNumber + "\n  request: " + request + "\n  left:    " + left + "\n  right:   " + right
                + firstDifference();
    }

    /** Marks the place in long answers. */
    private String firstDifference() {
        int at = 0;
        while (at < left.length() && at < right.length() && left.charAt(at) == right.charAt(at)) {
            at++;
        }
        return "\n  first difference: '" + around(left, at) + "' and '" + around(right, at) + "'";
    }

    private static String around(String text, int at) {
        return text.substring(
                Math.max(0, at - CONTEXT_CHARACTERS / 2), Math.min(text.length(), at + CONTEXT_CHARACTERS));
    }
}
