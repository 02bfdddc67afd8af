package io.mainstay.it.nacos;

import io.mainstay.it.ExamplePaths;
import io.mainstay.it.peer.PeerProcesses;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.ReservedPorts;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A standalone Nacos 3.1 without login, bound to loopback.
///
/// @param address `host:port` of its HTTP port
record NacosServerProcess(JavaProcess process, String address) implements AutoCloseable {

    private static final String FLAGS =
            """
            --add-opens=java.base/java.lang=ALL-UNNAMED
            --add-opens=java.base/java.lang.reflect=ALL-UNNAMED
            --add-opens=java.base/java.util=ALL-UNNAMED
            -Duser.home=%1$s
            -Dnacos.home=%1$s
            -Dspring.config.additional-location=file:%1$s/conf/
            -Djava.io.tmpdir=%1$s
            -Dderby.stream.error.file=%1$s/derby.log
            -Dnacos.server.main.port=%2$d
            -Dnacos.standalone=true
            -Dserver.address=127.0.0.1
            -Dnacos.inetutils.ip-address=127.0.0.1
            -Dnacos.remote.grpc.listen.ip=127.0.0.1
            """;

    private static final String SETTINGS =
            """
            nacos.core.auth.system.type=nacos
            nacos.core.auth.enabled=false
            nacos.core.auth.admin.enabled=false
            nacos.core.auth.console.enabled=false
            nacos.core.api.compatibility.admin.enabled=true
            nacos.core.api.compatibility.console.enabled=true
            db.pool.config.connectionTimeout=180000
            management.elastic.metrics.export.enabled=false
            management.influx.metrics.export.enabled=false
            server.error.include-message=ALWAYS
            """;

    static NacosServerProcess start(Path home) throws IOException {
        // Nacos derives its raft port and its two gRPC ports from this one.
        int port = ReservedPorts.reserveWith(-1000, 1000, 1001);
        Files.writeString(
                Files.createDirectories(home.resolve("conf")).resolve("application.properties"),
                SETTINGS);
        List<String> flags = new ArrayList<>(JavaProcess.quickStartFlags("512m"));
        flags.addAll(FLAGS.formatted(home, port).lines().toList());
        // Nacos needs two versions of Hessian, the newer one first.
        Path target = ExamplePaths.nacosPeer();
        String classpath =
                target.resolve("lib/hessian-4.0.63.jar")
                        + File.pathSeparator
                        + JavaProcess.classpathOf(target);
        var command =
                new JavaProcess.Command(
                        "Nacos",
                        JavaProcess.sameJava(),
                        flags,
                        classpath,
                        "io.mainstay.peer.nacos.NacosPeer",
                        List.of(),
                        home.resolve("nacos.log"));
        var nacos =
                new NacosServerProcess(
                        PeerProcesses.start(command, "Nacos peer is ready"), "127.0.0.1:" + port);
        NamingApi.await(
                "Nacos's raft groups",
                () ->
                        new NamingApi(nacos.address)
                                .call("GET /v1/ns/operator/metrics")
                                .body()
                                .contains("UP"));
        return nacos;
    }

    @Override
    public void close() {
        process.kill();
    }
}
