package io.mainstay.server.objectstore;

import com.github.davidmoten.aws.lw.client.Credentials;

import org.jspecify.annotations.Nullable;

import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFileSupplier;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsWebIdentityTokenFileCredentialsProvider;

import java.io.IOException;

/// Creates the AWS SDK's provider of one kind of credentials. Each reads AWS's own variables, and
/// renews what expires. No kind falls back to another.
final class AwsCredentialSources {

    private AwsCredentialSources() {}

    /// Contacts nothing until the first use.
    static S3ObjectStore.CredentialSource of(String kind, String region) {
        return new S3ObjectStore.CredentialSource() {
            private @Nullable AwsCredentialsProvider provider;

            private synchronized AwsCredentialsProvider provider() {
                if (provider == null) {
                    provider = providerOf(kind, region);
                }
                return provider;
            }

            @Override
            public Credentials get() throws IOException {
                AwsCredentials found;
                try {
                    found = provider().resolveCredentials();
                } catch (RuntimeException e) {
                    throw new IOException(
                            "no credentials from the source '%s': %s"
                                    .formatted(kind, e.getMessage()),
                            e);
                }
                return found instanceof AwsSessionCredentials session
                        ? Credentials.of(
                                session.accessKeyId(),
                                session.secretAccessKey(),
                                session.sessionToken())
                        : Credentials.of(found.accessKeyId(), found.secretAccessKey());
            }
        };
    }

    private static AwsCredentialsProvider providerOf(String kind, String region) {
        return switch (kind) {
            case "environment" -> EnvironmentVariableCredentialsProvider.create();
            case "profile" ->
                    ProfileCredentialsProvider.builder()
                            .profileFile(ProfileFileSupplier.defaultSupplier())
                            .build();
            case "container" -> ContainerCredentialsProvider.builder().build();
            case "instance" -> InstanceProfileCredentialsProvider.builder().build();
            case "web-identity" ->
                    StsWebIdentityTokenFileCredentialsProvider.builder()
                            .stsClient(stsClient(region))
                            .build();
            default -> throw new IllegalArgumentException("unknown source");
        };
    }

    /// Without a region and credentials of its own, the client would ask the instance metadata service.
    private static StsClient stsClient(String region) {
        return StsClient.builder()
                .region(Region.of(region))
                .credentialsProvider(AnonymousCredentialsProvider.create())
                .httpClientBuilder(UrlConnectionHttpClient.builder())
                .build();
    }
}
