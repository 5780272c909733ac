package io.mandate.store.aws;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The region and endpoint of an AWS service, as given in the parameters of a store's address.
 *
 * @param region the region, or an empty string to let the SDK find it
 * @param endpoint a URL, or an empty string for the region's default endpoint
 */
public record AwsLocation(String region, String endpoint) {
    /** The location that the SDK finds by itself, in the environment or in the files of the AWS CLI. */
    public static final AwsLocation OF_THE_SDK = new AwsLocation("", "");

    private static final Pattern PARAMETER =
            Pattern.compile("region=(?<region>[a-z0-9-]+)|endpoint=(?<endpoint>https?://[^/@?#]+/?)");

    /**
     * Reads the parameters at the end of an address, such as {@code dynamodb:mandate?region=eu-central-1}.
     *
     * @throws IllegalArgumentException if there are others than {@code region} and {@code endpoint}
     */
    public static AwsLocation of(String address) {
        int query = address.indexOf('?');
        String region = "";
        String endpoint = "";
        for (String parameter :
                query < 0 ? new String[0] : address.substring(query + 1).split("&", -1)) {
            Matcher matcher = match(URLDecoder.decode(parameter, StandardCharsets.UTF_8));
            region = Objects.requireNonNullElse(matcher.group("region"), region);
            endpoint = Objects.requireNonNullElse(matcher.group("endpoint"), endpoint);
        }
        return new AwsLocation(region, endpoint);
    }

    private static Matcher match(String parameter) {
        Matcher matcher = PARAMETER.matcher(parameter);
        if (!matcher.matches()) {
            // The message omits the parameter's value, which may contain a password.
            throw new IllegalArgumentException("the address of a store on AWS has a wrong parameter '"
                    + parameter.replaceFirst("=.*", "")
                    + "': write region=eu-central-1, or endpoint=http://127.0.0.1:8000 without a user and a path");
        }
        return matcher;
    }
}
