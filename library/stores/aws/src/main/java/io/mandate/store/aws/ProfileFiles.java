package io.mandate.store.aws;

import static software.amazon.awssdk.profiles.ProfileProperty.AWS_ACCESS_KEY_ID;
import static software.amazon.awssdk.profiles.ProfileProperty.AWS_SECRET_ACCESS_KEY;

import io.mandate.election.store.StoreException;
import io.mandate.text.TextFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileLocation;
import software.amazon.awssdk.profiles.ProfileProperty;

/**
 * Reads the files {@code credentials} and {@code config} of the AWS CLI, and refuses what the SDK would misread. In
 * UTF-16, for example, it would find no profile, and the process would take the host's role.
 */
final class ProfileFiles {
    private static final int BYTES_MAX = 16 << 20;

    /** The properties that define an identity. Other profiles have only settings, such as a region. */
    private static final Set<String> OF_AN_IDENTITY = Set.of(
            AWS_ACCESS_KEY_ID,
            AWS_SECRET_ACCESS_KEY,
            ProfileProperty.CREDENTIAL_PROCESS,
            ProfileProperty.LOGIN_SESSION,
            ProfileProperty.ROLE_ARN,
            ProfileProperty.SSO_ACCOUNT_ID,
            ProfileProperty.SSO_ROLE_NAME,
            ProfileProperty.WEB_IDENTITY_TOKEN_FILE);

    /** A value in quotes or with a no-break space. The SDK would send either as a part of the key. */
    private static final Pattern MISTYPED = Pattern.compile("([\"']).*\\1|.*\u00A0.*");

    private ProfileFiles() {}

    /**
     * Returns the present content of this process's files, either of which may be missing.
     *
     * @throws StoreException if a file is unreadable or malformed
     */
    static ProfileFile ofThisProcess() {
        ProfileFile.Aggregator files = ProfileFile.aggregator();
        ProfileFileLocation.credentialsFileLocation()
                .ifPresent(file -> files.addFile(read(file, ProfileFile.Type.CREDENTIALS)));
        ProfileFileLocation.configurationFileLocation()
                .ifPresent(file -> files.addFile(read(file, ProfileFile.Type.CONFIGURATION)));
        return files.build();
    }

    /** Throws as {@link #ofThisProcess} does. The SDK's own failure on such a file would name no file. */
    static void requireReadable() {
        ofThisProcess();
    }

    static ProfileFile read(Path file, ProfileFile.Type type) {
        try {
            byte[] bytes = TextFile.bytes(file, BYTES_MAX);
            String text = TextFile.decode("it", bytes);
            // Dropping the mark would not help: each client of the SDK parses the files itself, whatever it is given.
            if (new String(bytes, StandardCharsets.UTF_8).startsWith("\uFEFF")) {
                throw new IllegalArgumentException("it begins with a byte order mark, which the AWS SDK cannot read:"
                        + " save it as UTF-8 without one");
            }
            return ProfileFile.builder().content(text).type(type).build();
        } catch (IllegalArgumentException unusable) {
            throw new StoreException(file + " cannot be used: " + unusable.getMessage(), unusable);
        }
    }

    /**
     * Returns whether a profile defines an identity.
     *
     * @throws IllegalArgumentException if it is meant to, but the SDK would skip or misread one of its properties
     */
    static boolean hasIdentity(Profile profile) {
        for (String name : profile.properties().keySet()) {
            String lowerCase = name.toLowerCase(Locale.ROOT);
            if (OF_AN_IDENTITY.contains(lowerCase) && !profile.properties().containsKey(lowerCase)) {
                throw new IllegalArgumentException(
                        "the profile " + profile.name() + " has " + name + ": write it as " + lowerCase);
            }
        }
        if (profile.property(AWS_ACCESS_KEY_ID)
                .filter(MISTYPED.asMatchPredicate())
                .isPresent()) {
            throw new IllegalArgumentException(
                    "the profile " + profile.name() + " has quotes or a no-break space in its keys: remove them");
        }
        return profile.properties().keySet().stream().anyMatch(OF_AN_IDENTITY::contains);
    }
}
