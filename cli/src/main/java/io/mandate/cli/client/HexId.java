package io.mandate.cli.client;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses an id in the form in which all commands print it: hexadecimal and unsigned. */
public abstract class HexId implements ITypeConverter<Long> {
    public static final class Lease extends HexId {
        Lease() {
            super("a lease id", "mandate lease grant");
        }
    }

    public static final class Member extends HexId {
        Member() {
            super("a member's id", "mandate member list");
        }
    }

    private final String what;
    private final String source;

    /** @param source the command that prints such ids */
    private HexId(String what, String source) {
        this.what = what;
        this.source = source;
    }

    @Override
    public Long convert(String text) {
        try {
            return Long.parseUnsignedLong(text, 16);
        } catch (NumberFormatException notHexadecimal) {
            throw new TypeConversionException(
                    "'" + text + "' is not " + what + ": up to 16 hexadecimal digits, as '" + source + "' prints it");
        }
    }
}
