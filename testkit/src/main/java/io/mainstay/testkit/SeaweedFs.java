package io.mainstay.testkit;

import io.mainstay.testkit.tools.TestTools;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// A SeaweedFS process on loopback, as an S3 server with one bucket.
public final class SeaweedFs implements AutoCloseable {

    public static final String SECRET_KEY = "test-secret-key";

    private static final String ACCESS_KEY = "test-access-key";
    private static final String BUCKET = "mainstay";

    private final Map<String, Integer> ports = new TreeMap<>();
    private final int httpsPort = ReservedPorts.reserve();
    private final Process process;

    /// The socket files that the server leaves behind.
    private final List<Path> sockets = new ArrayList<>();

    /// Starts the server, and waits until it accepts objects.
    ///
    /// @param certificate for the [#httpsPort]
    public SeaweedFs(Path home, TestCertificate certificate) throws IOException {
        Files.createDirectories(home);
        Files.writeString(
                home.resolve("s3.json"),
                """
        {"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
          "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
        """
                        .formatted(ACCESS_KEY, SECRET_KEY));
        List<String> command =
                new ArrayList<>(
                        List.of(
                                TestTools.require("weed"),
                                "-logtostderr",
                                "server",
                                "-dir=.",
                                "-ip=127.0.0.1",
                                "-ip.bind=127.0.0.1",
                                "-master.telemetry=false",
                                "-master.peers=none",
                                "-master.volumeSizeLimitMB=1024",
                                "-volume.max=100",
                                "-filer.localSocket=filer.sock",
                                "-s3",
                                "-s3.config=s3.json",
                                "-s3.ip.bind=127.0.0.1",
                                "-s3.localSocket=s3.sock",
                                "-s3.port.https=" + httpsPort,
                                "-s3.cert.file=" + certificate.certificate(),
                                "-s3.key.file=" + certificate.key(),
                                "-s3.port.iceberg=0"));
        for (String service : List.of("master", "volume", "filer", "s3")) {
            ports.put(service, ReservedPorts.reserve());
            command.add("-" + service + ".port=" + ports.get(service));
            int grpcPort = ReservedPorts.reserve();
            command.add("-" + service + ".port.grpc=" + grpcPort);
            sockets.add(Path.of("/tmp/seaweedfs-" + service + "-grpc-" + grpcPort + ".sock"));
        }
        process =
                new ProcessBuilder(command)
                        .directory(home.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(home.resolve("weed.log").toFile())
                        .start();
        try {
            // A file that is written through the filer creates its bucket.
            Conditions.await(
                    "SeaweedFS in " + home,
                    Duration.ofSeconds(30),
                    () ->
                            TestHttp.call(
                                                            "PUT",
                                                            url("filer")
                                                                    + "/buckets/"
                                                                    + BUCKET
                                                                    + "/ready",
                                                            "{}")
                                                    .status()
                                            == 201
                                    && TestHttp.get(url("s3") + "/status").status() == 200
                                    && TestHttp.get(
                                                    url("master")
                                                            + "/dir/assign?collection="
                                                            + BUCKET)
                                            .body()
                                            .contains("fid"));
        } catch (AssertionError e) {
            close();
            throw e;
        }
    }

    private String url(String service) {
        return "http://127.0.0.1:" + ports.get(service);
    }

    public int httpsPort() {
        return httpsPort;
    }

    public int port() {
        return Objects.requireNonNull(ports.get("s3"));
    }

    /// Returns the `key=value` settings of a node that reaches the server at this loopback port.
    public static List<String> settings(int port) {
        return List.of(
                "object-store.endpoint=http://127.0.0.1:" + port,
                "object-store.bucket=" + BUCKET,
                "object-store.access-key=" + ACCESS_KEY,
                "object-store.secret-key=" + SECRET_KEY);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
        sockets.forEach(socket -> socket.toFile().delete());
    }
}
