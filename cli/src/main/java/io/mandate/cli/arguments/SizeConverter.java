package io.mandate.cli.arguments;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** A number of bytes, with the units of Kubernetes: {@code 8GB} and {@code 8G} are decimal, {@code 8GiB} is binary. */
public final class SizeConverter implements ITypeConverter<Long> {
    private static final Pattern SIZE = Pattern.compile("([+-]?\\d{1,19}(?:\\.\\d{1,9})?) ?(?:([KMGT])(I?))?B?");

    @Override
    public Long convert(String text) {
        Matcher size = SIZE.matcher(text.strip().toUpperCase(Locale.ROOT));
        if (!size.matches()) {
            throw new TypeConversionException("'" + text + "' is not a size: write for instance 1048576, 8GB or 2GiB");
        }
        BigDecimal unit = size.group(2) == null
                ? BigDecimal.ONE
                : BigDecimal.valueOf(size.group(3).isEmpty() ? 1000 : 1024).pow("KMGT".indexOf(size.group(2)) + 1);
        try {
            BigDecimal bytes = new BigDecimal(size.group(1)).multiply(unit);
            return size.group(2) == null
                    ? bytes.setScale(0).longValueExact()
                    : bytes.toBigInteger().longValueExact();
        } catch (ArithmeticException inexact) {
            throw new TypeConversionException("'" + text + "' must be a whole number of bytes below 8 EiB");
        }
    }
}
