package io.mandate.keyspace.api;

/**
 * A condition of a transaction. It holds if it holds for every key in the range. If there is no key in the range, the
 * numbers are 0, and a condition on the value does not hold.
 *
 * @param number the operand for VERSION, CREATE_REVISION, MOD_REVISION and LEASE
 * @param value the operand for VALUE
 */
public record Compare(KeyRange keys, Target target, Relation relation, long number, Bytes value) {

    /** The field that is compared. */
    public enum Target {
        VERSION,
        CREATE_REVISION,
        MOD_REVISION,
        VALUE,
        LEASE
    }

    /** The required relation of the field to the operand. */
    public enum Relation {
        EQUAL,
        GREATER,
        LESS,
        NOT_EQUAL
    }

    /** A condition on a number of one key. */
    public static Compare number(Bytes key, Target target, Relation relation, long number) {
        return new Compare(KeyRange.single(key), target, relation, number, Bytes.EMPTY);
    }

    /** A condition on the value of one key. */
    public static Compare value(Bytes key, Relation relation, Bytes value) {
        return new Compare(KeyRange.single(key), Target.VALUE, relation, 0, value);
    }
}
