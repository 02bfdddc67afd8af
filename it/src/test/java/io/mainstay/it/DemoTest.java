package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Runs the short form of `mainstay demo`: stock Spring applications call each other through three
/// nodes, and the node that they all use is killed.
@LongTest
@Tag("demo")
class DemoTest {

    @TempDir Path directory;

    @Test
    void everyCheckHoldsWhenOneOfThreeNodesIsKilled() {
        try (JavaProcess demo =
                JavaProcess.start(
                        new JavaProcess.Command(
                                "demo",
                                JavaProcess.sameJava(),
                                List.of("-Xmx64m", "-XX:TieredStopAtLevel=1"),
                                ExamplePaths.demo().resolve("classes")
                                        + File.pathSeparator
                                        + JavaProcess.sameClasspath(),
                                "io.mainstay.demo.Demo",
                                List.of(
                                        "--short",
                                        "--nodes",
                                        "3",
                                        "--node-flags=-XX:TieredStopAtLevel=1",
                                        "--server-classpath",
                                        JavaProcess.sameClasspath(),
                                        "--service-dir",
                                        ExamplePaths.demoService().toString()),
                                directory.resolve("demo.log")))) {
            Conditions.await("the end of the demo", Duration.ofMinutes(20), () -> !demo.isAlive());
            assertThat(demo.exitCode()).as(demo.log()).isZero();
            assertThat(demo.log()).contains("Every check held.");
        }
    }
}
