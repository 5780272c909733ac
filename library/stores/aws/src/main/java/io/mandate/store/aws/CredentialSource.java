package io.mandate.store.aws;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.SystemPropertyCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.profiles.ProfileProperty;
import software.amazon.awssdk.utils.SystemSetting;

/**
 * Selects the source of this process's AWS credentials: the first one that is configured, in the SDK's order. The SDK's
 * default chain instead takes the first one that works, so when a role cannot be assumed it silently switches to
 * another identity, such as the host's (aws-sdk-java-v2 #6638).
 *
 * @param name the source's name in messages
 * @param remedy the advice to give if the source supplies no credentials
 */
record CredentialSource(String name, String remedy, Supplier<AwsCredentialsProvider> newProvider) {
    /** Returns the first configured source. It reads only settings and files, and contacts no server. */
    static CredentialSource ofThisProcess() {
        return keys().or(CredentialSource::webIdentity)
                .or(CredentialSource::profile)
                .or(CredentialSource::container)
                .orElseGet(() -> new CredentialSource(
                        "the role of this host",
                        "give this process a role or keys",
                        InstanceProfileCredentialsProvider::create));
    }

    private static Optional<CredentialSource> keys() {
        for (AwsCredentialsProvider keys :
                List.of(SystemPropertyCredentialsProvider.create(), EnvironmentVariableCredentialsProvider.create())) {
            if (gives(keys)) {
                return Optional.of(new CredentialSource("the keys of this process", "set them again", () -> keys));
            }
        }
        return Optional.empty();
    }

    private static boolean gives(AwsCredentialsProvider keys) {
        try {
            keys.resolveCredentials();
            return true;
        } catch (SdkClientException notSet) {
            return false;
        }
    }

    private static Optional<CredentialSource> webIdentity() {
        return value(SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE)
                .map(file -> new CredentialSource(
                        "the web identity in " + file,
                        "check that file, AWS_ROLE_ARN, the role's trust policy and the way to STS",
                        WebIdentityTokenFileCredentialsProvider::create));
    }

    private static Optional<CredentialSource> profile() {
        String name = value(ProfileFileSystemSetting.AWS_PROFILE).orElse("default");
        Optional<Profile> profile = ProfileFiles.ofThisProcess().profile(name);
        boolean chosen = profile.map(ProfileFiles::hasIdentity).orElse(!name.equals("default"));
        if (!chosen) {
            return Optional.empty();
        }
        boolean signsOn = profile.flatMap(found -> found.property(ProfileProperty.SSO_ACCOUNT_ID))
                .isPresent();
        return Optional.of(new CredentialSource(
                "the profile " + name,
                (signsOn ? "run 'aws sso login" : "try it with 'aws sts get-caller-identity") + " --profile " + name
                        + "'",
                () -> ProfileCredentialsProvider.builder()
                        // The provider asks its supplier at each call, and so notices a file that has changed.
                        .profileFile(ProfileFiles::ofThisProcess)
                        .profileName(name)
                        .build()));
    }

    private static Optional<CredentialSource> container() {
        return value(SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_RELATIVE_URI)
                .or(() -> value(SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_FULL_URI))
                .map(uri -> new CredentialSource(
                        "the role of this container",
                        "check the role of the task or pod, and its agent",
                        () -> ContainerCredentialsProvider.builder().build()));
    }

    private static Optional<String> value(SystemSetting setting) {
        return setting.getStringValue().filter(value -> !value.isBlank());
    }
}
