package io.mandate.store.azure;

import io.mandate.election.store.StoreException;
import io.mandate.store.support.BusyStatus;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/**
 * Translates Azure Storage's error responses and network failures into messages with a cause and a remedy. Immutable.
 */
final class Failures {
    private static final String FOR_THE_CREDENTIAL =
            "see whether the key, signature or token is of this account and has not expired, and correct the clock of"
                    + " this host";

    private static final String FOR_THE_ROLE =
            "a signature needs the permissions rcw (and l for a quick move), and an identity the role 'Storage"
                    + " Blob Data Contributor' for the container: see 'az role assignment create --help'";

    private static final String FOR_BOTH_KINDS = "use another credential: the account does not accept this kind";

    /** The remedies by error code. Azure's own messages suffice for the other errors. */
    private static final Map<String, String> REMEDIES = Map.ofEntries(
            Map.entry("AuthenticationFailed", FOR_THE_CREDENTIAL),
            Map.entry("InvalidAuthenticationInfo", FOR_THE_CREDENTIAL),
            Map.entry("NoAuthenticationInformation", FOR_THE_CREDENTIAL),
            Map.entry("AuthorizationPermissionMismatch", FOR_THE_ROLE),
            Map.entry(
                    "AuthorizationFailure",
                    "see whether the firewall of the account allows this host, and whether the credential is right"),
            Map.entry("KeyBasedAuthenticationNotPermitted", FOR_BOTH_KINDS),
            Map.entry("LeaseIdMissing", "somebody has leased the blob: end it with 'az storage blob lease break'"),
            Map.entry("BlobImmutableDueToPolicy", "use a container without a policy of immutability"));

    /** Extracts the first line of an error message. The following lines only identify the request. */
    private static final Pattern MESSAGE = Pattern.compile("<Message>([^<\\n]{1,300})");

    private final AzureBlobOptions options;

    Failures(AzureBlobOptions options) {
        this.options = options;
    }

    /** Returns Azure Storage's error code, or an empty string if the response has none. */
    static String code(HttpResponse<?> answer) {
        return answer.headers().firstValue("x-ms-error-code").orElse("");
    }

    /**
     * Returns the exception for an unexpected response.
     *
     * @param request {@code "read"}, {@code "list"} or {@code "write"}
     */
    StoreException of(String request, HttpResponse<String> answer) {
        String code = code(answer);
        if (code.equals("ContainerNotFound")) {
            return new StoreException("there is no " + options.store() + ": create it with 'az storage container create"
                    + " --account-name " + options.account() + " --name " + options.container()
                    + " --auth-mode login'");
        }
        String text = options.store() + " did not " + request + " a blob: ";
        if (code.isEmpty()) {
            String remedy = BusyStatus.remedy(answer.statusCode())
                    .orElse("check the address, and whether a proxy answers instead");
            return new StoreException(
                    text + "the answer " + answer.statusCode() + " is not that of Azure Storage; " + remedy);
        }
        Matcher message = MESSAGE.matcher(answer.body());
        String remedy = REMEDIES.get(code);
        return new StoreException(text
                + code
                + (message.find() ? " (" + message.group(1).strip() + ")" : "")
                + (remedy == null ? "" : "; " + remedy));
    }

    /** Returns the remedy to suggest for a request that got no response. */
    String withoutAnswer(Throwable failure) {
        if (failure instanceof SSLException) {
            return "see whether the endpoint uses TLS, and whether this JVM trusts its certificate";
        }
        return failure instanceof TimeoutException
                ? "see whether this host reaches Azure Storage"
                : "see whether there is a storage account " + options.account()
                        + ", and whether this host finds it in the DNS";
    }
}
