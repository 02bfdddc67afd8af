package io.mainstay.it.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.ExamplePaths;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.tools.ToolProvider;

/// A MariaDB and an application with Seata's real client that runs scenarios on request. The
/// application's sources are in the test resources, and are compiled against the chosen starter.
public final class SeataFixture implements AutoCloseable {

    private static final Duration DEADLINE = Duration.ofMinutes(3);

    /// The xid of a scenario's transaction, and what the client saw at its end.
    public record Result(String xid, String end) {}

    private final Path directory;
    private final MariaDbProcess database;
    private final boolean isOlder;
    private final List<String> scenarios;
    private final List<JavaProcess> applications = new ArrayList<>();
    private final String classpath;
    private int port;

    /// @param isOlder whether it has the starter `io.seata` 1.4, which runs only `AtScenarios`
    public SeataFixture(Path directory, boolean isOlder) throws IOException, SQLException {
        this.directory = directory;
        this.isOlder = isOlder;
        this.scenarios =
                isOlder
                        ? List.of("AtScenarios")
                        : List.of("AtScenarios", "ActionScenarios", "SagaScenarios");
        this.classpath = compile();
        this.database = MariaDbProcess.start(directory.resolve("mariadb"));
        for (String statement : resource("schema.sql").split(";", -1)) {
            sql(statement);
        }
        sql(database.undoLog());
    }

    private static String resource(String name) throws IOException {
        try (InputStream in = SeataFixture.class.getResourceAsStream("/seata/" + name)) {
            return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private String compile() throws IOException {
        Path classes = Files.createDirectories(directory.resolve("classes"));
        List<String> entries = new ArrayList<>(List.of(classes.toString()));
        Path target = isOlder ? ExamplePaths.seataOlder() : ExamplePaths.seata();
        try (Stream<Path> jars = Files.list(target.resolve("lib"))) {
            jars.map(Path::toString).sorted().forEach(entries::add);
        }
        // Seata leaves the libraries for the registry type zk and for compressors to the
        // application.
        Arrays.stream(JavaProcess.sameClasspath().split(File.pathSeparator, -1))
                .filter(
                        jar ->
                                jar.matches(
                                        ".*/(curator-(client|framework|recipes)|zookeeper(-jute)?|lz4-java|zstd-jni)-[\\d.-]+jar"))
                .forEach(entries::add);
        String path = String.join(File.pathSeparator, entries);
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "--release",
                                "17",
                                "-proc:none",
                                "-cp",
                                path,
                                "-d",
                                classes.toString()));
        for (String name : Stream.concat(Stream.of("Scenarios"), scenarios.stream()).toList()) {
            String source = resource(name + ".java");
            Path file = classes.resolve(name + ".java");
            Files.writeString(
                    file, isOlder ? source.replace("org.apache.seata", "io.seata") : source);
            arguments.add(file.toString());
        }
        for (String strategy : List.of("Compensate", "Forward")) {
            Files.writeString(
                    classes.resolve("saga-" + strategy + ".json"),
                    resource("saga.json").replace("STRATEGY", strategy));
        }
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int exit =
                ToolProvider.getSystemJavaCompiler()
                        .run(null, errors, errors, arguments.toArray(String[]::new));
        assertThat(exit).as(errors.toString(StandardCharsets.UTF_8)).isZero();
        return path;
    }

    /// Starts the application. Later scenarios run in this process.
    public JavaProcess start(String... settings) {
        port = ReservedPorts.reserve();
        String url = isOlder ? database.url().replace("mariadb", "mysql") : database.url();
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                String.join(",", scenarios),
                                "--port=" + port,
                                "--spring.datasource.url=" + url,
                                "--spring.datasource.driver-class-name=org.mariadb.jdbc.Driver",
                                "--spring.sql.init.mode=never",
                                "--spring.main.web-application-type=none",
                                "--seata.application-id=shop",
                                "--seata.tx-service-group=orders",
                                "--seata.service.vgroup-mapping.orders=default"));
        Arrays.stream(settings).map(setting -> "--" + setting).forEach(arguments::add);
        JavaProcess application =
                JavaProcess.start(
                        new JavaProcess.Command(
                                "scenarios",
                                JavaProcess.sameJava(),
                                List.of(
                                        "-Xmx384m",
                                        "-XX:+UseSerialGC",
                                        NodeProcess.C1_ONLY_FLAG,
                                        "--add-opens=java.base/java.lang=ALL-UNNAMED"),
                                classpath,
                                "fixture.Scenarios",
                                arguments,
                                directory.resolve("scenarios-%d.log".formatted(port))));
        applications.add(application);
        Conditions.await(
                "the application's start",
                DEADLINE,
                () -> !application.isAlive() || log().contains("ready for scenarios"));
        assertThat(application.isAlive()).as(log()).isTrue();
        return application;
    }

    String log() {
        return applications.getLast().log();
    }

    /// @param path `bean/method?argument`
    public String call(String path) throws IOException, InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/" + path))
                        .timeout(DEADLINE)
                        .build();
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpResponse<String> response =
                    client.send(request, HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode())
                    .as(() -> response.body() + "\nThe application's log:\n" + log())
                    .isEqualTo(200);
            return response.body();
        }
    }

    public Result run(String path) throws IOException, InterruptedException {
        String[] parts = call(path).split(" ", 2);
        return new Result(parts[0], parts[1]);
    }

    /// Executes a statement outside of Seata, and returns the first column of its result.
    public List<String> sql(String text) throws SQLException {
        List<String> column = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection(database.url());
                Statement statement = connection.createStatement()) {
            if (statement.execute(text)) {
                try (ResultSet rows = statement.getResultSet()) {
                    while (rows.next()) {
                        column.add(rows.getString(1));
                    }
                }
            }
        }
        return column;
    }

    public List<String> sagaEvents(String saga) throws SQLException {
        return sql("select event from events where saga = '%s' order by id".formatted(saga));
    }

    public String sagaXid(String saga) {
        String query = "select xid from events where saga = '%s' order by id".formatted(saga);
        return Conditions.awaitValue(
                "the first step of " + saga,
                DEADLINE,
                () -> sql(query).stream().findFirst().orElse(null));
    }

    /// Adds the node's first user, after which it requires credentials. Returns a token.
    static String addUser(TestNode node) throws IOException, InterruptedException {
        String user = node.httpUrl() + "/api/v1/users/root";
        TestHttp.call("PUT", user, "{\"role\":\"ADMIN\",\"password\":\"correct horse\"}");
        String basic =
                Base64.getEncoder()
                        .encodeToString("root:correct horse".getBytes(StandardCharsets.UTF_8));
        String made =
                TestHttp.call(
                                "PUT",
                                user + "/tokens/seata",
                                "",
                                "application/json",
                                "Authorization",
                                "Basic " + basic)
                        .body();
        Matcher token = Pattern.compile("\"token\":\"([^\"]+)\"").matcher(made);
        assertThat(token.find()).as(made).isTrue();
        return token.group(1);
    }

    /// Waits until the admin API shows the transaction in that status, and returns its JSON.
    public static String awaitStatus(TestNode node, String xid, String status) {
        return Conditions.awaitValue(
                xid + " " + status,
                Duration.ofMinutes(1),
                () -> {
                    String shown =
                            TestHttp.get(node.httpUrl() + "/api/v1/transactions/" + xid).body();
                    return shown.contains("\"status\":\"" + status + "\"") ? shown : null;
                });
    }

    @Override
    public void close() {
        applications.forEach(JavaProcess::kill);
        database.close();
    }
}
