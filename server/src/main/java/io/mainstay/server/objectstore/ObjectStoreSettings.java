package io.mainstay.server.objectstore;

import com.github.davidmoten.aws.lw.client.Credentials;

import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.setting.SettingViolation;
import io.mainstay.kernel.tier.TierConfig;

import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The configuration keys of the object store and of tiered storage.
public final class ObjectStoreSettings {

    public static final String BACKUPS = "backup.object-store";

    public static final String HOLD_DAYS = "backup.hold-days";
    private static final String ENDPOINT = "object-store.endpoint";
    private static final String BUCKET = "object-store.bucket";
    private static final String PREFIX = "object-store.prefix";
    private static final String REGION = "object-store.region";
    private static final String PATH_STYLE = "object-store.path-style";
    private static final String CREDENTIALS = "object-store.credentials";
    private static final String STATIC = "static";
    private static final String ACCESS_KEY = "object-store.access-key";
    private static final String SECRET_KEY = "object-store.secret-key";
    private static final String TIMEOUT = "object-store.timeout-ms";
    private static final String SEGMENT_BYTES = "object-store.segment-bytes";
    private static final String SEGMENT_MS = "object-store.segment-ms";
    private static final String DELETE_DELAY = "object-store.delete-delay-ms";
    private static final String CACHE_BYTES = "object-store.cache-bytes";

    public static final List<Setting> ALL =
            List.of(
                    Setting.of(
                            Setting.Type.SWITCH,
                            BACKUPS,
                            "false",
                            "Whether scheduled backups go to the object store; excludes backup.folder."),
                    Setting.number(
                            HOLD_DAYS,
                            "30",
                            "days",
                            1,
                            3_650,
                            "Time for which a backup that is not scheduled keeps its objects of tiered storage."),
                    Setting.of(
                            Setting.Type.TEXT,
                            ENDPOINT,
                            "",
                            "URL of an S3-compatible store for tiered storage and backups, without a path; empty: none."),
                    Setting.of(
                            Setting.Type.TEXT,
                            BUCKET,
                            "",
                            "Existing bucket; the same on all nodes."),
                    Setting.of(
                            Setting.Type.TEXT,
                            PREFIX,
                            "",
                            "Directory in the bucket; the same on all nodes."),
                    Setting.of(
                            Setting.Type.TEXT,
                            REGION,
                            "us-east-1",
                            "Region for which requests are signed."),
                    Setting.of(
                            Setting.Type.SWITCH,
                            PATH_STYLE,
                            "true",
                            "Whether requests name the bucket in the path; otherwise in the host name."),
                    Setting.choice(
                            CREDENTIALS,
                            STATIC,
                            List.of(
                                    STATIC,
                                    "environment",
                                    "profile",
                                    "web-identity",
                                    "container",
                                    "instance"),
                            "Source of the credentials; static uses the access key and the secret key."),
                    Setting.of(Setting.Type.TEXT, ACCESS_KEY, "", "Access key id.").asSecret(),
                    Setting.of(Setting.Type.TEXT, SECRET_KEY, "", "Secret access key.").asSecret(),
                    Setting.number(
                            TIMEOUT,
                            "10000",
                            "ms",
                            100,
                            600_000,
                            "Timeout of a request; each megabyte transferred adds a second."),
                    Setting.number(
                            SEGMENT_BYTES,
                            "16MiB",
                            "bytes",
                            64 << 10,
                            64 << 20,
                            "Bytes of a partition or queue that are uploaded as one object."),
                    Setting.number(
                            SEGMENT_MS,
                            "3600000",
                            "ms",
                            100,
                            Integer.MAX_VALUE,
                            "Time after which a smaller segment is uploaded."),
                    Setting.number(
                            DELETE_DELAY,
                            "604800000",
                            "ms",
                            1_000,
                            Duration.ofDays(3650).toMillis(),
                            "Time for which an object outlives its data, so that earlier backups stay complete."),
                    Setting.number(
                            CACHE_BYTES,
                            "32MiB",
                            "bytes",
                            16 << 20,
                            64L << 30,
                            "Heap for data that was read from the object store."));

    private ObjectStoreSettings() {}

    /// No message repeats a value, which might be a misplaced secret.
    public static List<SettingViolation> check(SettingValues values) {
        List<SettingViolation> violations = new ArrayList<>();
        if (values.text(ENDPOINT).isEmpty()) {
            Stream.of(BUCKET, CREDENTIALS, ACCESS_KEY, SECRET_KEY, BACKUPS)
                    .filter(key -> !values.text(key).equals(values.setting(key).defaultValue()))
                    .forEach(
                            key ->
                                    violations.add(
                                            new SettingViolation(
                                                    key, key + " requires " + ENDPOINT)));
            return violations;
        }
        require(
                values,
                BUCKET,
                "[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]",
                "3 to 63 characters from a-z, 0-9, '.' and '-'",
                violations);
        if (violations.isEmpty() && !hasValidEndpoint(values)) {
            violations.add(
                    new SettingViolation(
                            ENDPOINT,
                            ENDPOINT
                                    + " is invalid; allowed: http://HOST[:PORT] or https://HOST[:PORT], and an IP address only with "
                                    + PATH_STYLE));
        }
        require(
                values,
                PREFIX,
                "(\\w[\\w.-]*+/?)*",
                "names of letters, digits, '_', '.' and '-', separated by '/'",
                violations);
        require(values, REGION, "[\\w-]+", "letters, digits and '-'", violations);
        if (values.text(CREDENTIALS).equals(STATIC)) {
            require(values, ACCESS_KEY, "\\p{Graph}+", "ASCII text without spaces", violations);
            require(values, SECRET_KEY, ".+", "one line of text", violations);
        } else {
            Stream.of(ACCESS_KEY, SECRET_KEY)
                    .filter(key -> !values.text(key).isEmpty())
                    .forEach(
                            key ->
                                    violations.add(
                                            new SettingViolation(
                                                    key,
                                                    key
                                                            + " requires "
                                                            + CREDENTIALS
                                                            + ": "
                                                            + STATIC)));
        }
        if (values.isOn(BACKUPS) && values.path("backup.folder").isPresent()) {
            violations.add(
                    new SettingViolation(
                            BACKUPS,
                            BACKUPS + " and backup.folder are both set; allowed: one of them"));
        }
        return violations;
    }

    private static void require(
            SettingValues values,
            String key,
            String pattern,
            String allowed,
            List<SettingViolation> violations) {
        if (!values.text(key).matches(pattern)) {
            violations.add(
                    new SettingViolation(key, key + " is missing or invalid; allowed: " + allowed));
        }
    }

    private static boolean hasValidEndpoint(SettingValues values) {
        try {
            URI bucket = new URI(bucketUrl(values));
            return values.text(ENDPOINT).matches("https?://[^/@?#]+/?")
                    && bucket.getHost() != null
                    && bucket.getPort() <= 65_535;
        } catch (URISyntaxException e) {
            return false;
        }
    }

    static String bucketUrl(SettingValues values) {
        // The signed Host header has no default port.
        String endpoint =
                values.text(ENDPOINT)
                        .replaceFirst("/$", "")
                        .replaceFirst("^(http://.*):80$", "$1")
                        .replaceFirst("^(https://.*):443$", "$1");
        String bucket = values.text(BUCKET);
        return (values.isOn(PATH_STYLE)
                        ? endpoint + "/" + bucket
                        : endpoint.replace("://", "://" + bucket + "."))
                + "/";
    }

    public static boolean isConfigured(SettingValues values) {
        return !values.text(ENDPOINT).isEmpty();
    }

    /// Creates the client of the configured store, without connecting.
    public static Optional<S3ObjectStore> open(SettingValues values) {
        if (values.text(ENDPOINT).isEmpty()) {
            return Optional.empty();
        }
        String prefix = values.text(PREFIX);
        return Optional.of(
                new S3ObjectStore(
                        bucketUrl(values),
                        prefix.isEmpty() || prefix.endsWith("/") ? prefix : prefix + "/",
                        values.text(REGION),
                        credentialsOf(values),
                        values.number(TIMEOUT)));
    }

    private static S3ObjectStore.CredentialSource credentialsOf(SettingValues values) {
        String kind = values.text(CREDENTIALS);
        return kind.equals(STATIC)
                ? () -> Credentials.of(values.text(ACCESS_KEY), values.text(SECRET_KEY))
                : AwsCredentialSources.of(kind, values.text(REGION));
    }

    static TierConfig tierConfig(SettingValues values) {
        return new TierConfig(
                values.number(SEGMENT_BYTES),
                values.number(SEGMENT_MS),
                values.number(DELETE_DELAY),
                values.number(CACHE_BYTES));
    }
}
