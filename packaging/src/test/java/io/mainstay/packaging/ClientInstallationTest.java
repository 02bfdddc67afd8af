package io.mainstay.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/// Runs `./mainstay install-client` in a fresh checkout with the machine's default Java, then
/// builds an external application against the installed artifacts.
@LongTest
class ClientInstallationTest {

    private static final Path CHECKOUT = Path.of("..").toAbsolutePath().normalize();

    @TempDir Path directory;

    @Test
    void externalApplicationBuildsWithTheClientAndTheStarter() throws IOException {
        Path checkout = Files.createDirectories(directory.resolve("checkout"));
        sh(
                CHECKOUT,
                "tar -cf - --exclude=target --exclude=.git --exclude=.build --exclude=dist --exclude=node_modules . | tar -xf - -C '"
                        + checkout
                        + "'");
        Path repository = repository();
        String maven = "-Dmaven.repo.local=" + repository;

        sh(checkout, "./mainstay install-client " + maven);

        Path application = directory.resolve("application");
        Path sources = Files.createDirectories(application.resolve("src/main/java"));
        Files.writeString(application.resolve("pom.xml"), pom());
        Files.writeString(
                sources.resolve("Shop.java"),
                """
                import io.mainstay.client.ClientOptions;
                import io.mainstay.client.Instance;
                import io.mainstay.client.MainstayClient;

                class Shop {
                    public static void main(String[] arguments) {
                        try (var client = MainstayClient.connect(ClientOptions.builder().addresses("localhost:8701").build())) {
                            client.register(Instance.of("shop", "shop-1", "127.0.0.1", 8080).build());
                        }
                    }
                }
                """);
        sh(application, "mvn -B -q " + maven + " package");

        assertThat(application.resolve("target/shop-1.jar")).exists();
    }

    /// Links to the user's Maven repository, except for our artifacts: those that the test installs
    /// must not leak into other builds.
    private Path repository() throws IOException {
        Path own = Path.of(System.getProperty("user.home"), ".m2", "repository");
        Path repository = Files.createDirectories(directory.resolve("repository"));
        link(own, repository, "io");
        link(own.resolve("io"), Files.createDirectories(repository.resolve("io")), "mainstay");
        return repository;
    }

    private static void link(Path from, Path to, String excluded) throws IOException {
        if (!Files.isDirectory(from)) {
            return;
        }
        try (Stream<Path> entries = Files.list(from)) {
            for (Path entry : entries.toList()) {
                if (!entry.getFileName().toString().equals(excluded)) {
                    Files.createSymbolicLink(to.resolve(entry.getFileName()), entry);
                }
            }
        }
    }

    /// Uses the machine's default Java instead of the build's.
    private static void sh(Path directory, String command) throws IOException {
        ExternalCommandRunner.run(
                "env",
                "-u",
                "JAVA_HOME",
                "-u",
                "MAVEN_OPTS",
                "sh",
                "-c",
                "cd '" + directory + "' && " + command);
    }

    private static String pom() throws IOException {
        String parent = Files.readString(CHECKOUT.resolve("pom.xml"));
        return """
        <project xmlns="http://maven.apache.org/POM/4.0.0">
          <modelVersion>4.0.0</modelVersion>
          <groupId>shop</groupId>
          <artifactId>shop</artifactId>
          <version>1</version>
          <properties>
            <maven.compiler.release>17</maven.compiler.release>
            <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
          </properties>
          <dependencyManagement>
            <dependencies>
              <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-bom</artifactId><version>%s</version><type>pom</type><scope>import</scope></dependency>
              <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-dependencies</artifactId><version>%s</version><type>pom</type><scope>import</scope></dependency>
              <dependency><groupId>org.springframework.cloud</groupId><artifactId>spring-cloud-dependencies</artifactId><version>%s</version><type>pom</type><scope>import</scope></dependency>
            </dependencies>
          </dependencyManagement>
          <dependencies>
            <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-client</artifactId></dependency>
            <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-spring-boot-starter</artifactId></dependency>
          </dependencies>
          <build>
            <plugins>
              <plugin><artifactId>maven-resources-plugin</artifactId><version>%s</version></plugin>
              <plugin><artifactId>maven-compiler-plugin</artifactId><version>%s</version></plugin>
              <plugin><artifactId>maven-surefire-plugin</artifactId><version>%s</version></plugin>
              <plugin><artifactId>maven-jar-plugin</artifactId><version>%s</version></plugin>
            </plugins>
          </build>
        </project>
        """
                .formatted(
                        value(parent, "version"),
                        value(parent, "spring-boot.version"),
                        value(parent, "spring-cloud.version"),
                        value(parent, "resources.plugin.version"),
                        value(parent, "compiler.plugin.version"),
                        value(parent, "surefire.plugin.version"),
                        value(parent, "jar.plugin.version"));
    }

    private static String value(String pom, String name) {
        int begin = pom.indexOf("<" + name + ">") + name.length() + 2;
        return pom.substring(begin, pom.indexOf("</", begin));
    }
}
