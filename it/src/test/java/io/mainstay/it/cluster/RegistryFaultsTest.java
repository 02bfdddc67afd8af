package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.platform.sim.TestScale;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.network.NamespaceNetwork;
import io.mainstay.testkit.network.ProxiedNetwork;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Tests three nodes under every kind of fault. No acknowledged registration may be lost, no
/// healthy instance may be missing, and no registry may ever be empty.
@LongTest
@ExtendWith(ClusterPermit.class)
@Tag("registry")
class RegistryFaultsTest {

    private static final int FAULTS = Integer.getInteger("faults", TestScale.ofLong(20, 400));

    /// Whether to cut links with proxies even where network namespaces are available.
    private static final boolean PROXIED = Boolean.getBoolean("proxied");

    @TempDir Path directory;

    @Test
    @Timeout(value = 90, unit = TimeUnit.MINUTES)
    void noHealthyInstanceIsEvicted() throws Exception {
        long seed = Long.getLong("mainstay.seed", System.nanoTime());
        if (PROXIED || !NamespaceNetwork.isSupported()) {
            RegistryFaultsProgram.run(new ProxiedNetwork(3, directory), directory, FAULTS, seed);
            return;
        }
        try (JavaProcess run =
                JavaProcess.start(
                        new JavaProcess.Command(
                                "faults",
                                NamespaceNetwork.isolatedJava(directory),
                                flags(),
                                System.getProperty("java.class.path"),
                                RegistryFaultsProgram.class.getName(),
                                List.of(directory.toString(), "" + FAULTS, "" + seed),
                                directory.resolve("faults.log")))) {
            Conditions.await("the end", Duration.ofMinutes(80), () -> !run.isAlive());
            System.out.println(run.log());
            Path failure = directory.resolve(RegistryFaultsProgram.FAILURE);
            assertThat(failure)
                    .as("seed %d: %s", seed, Files.exists(failure) ? Files.readString(failure) : "")
                    .doesNotExist();
            assertThat(run.exitCode()).as("seed %d", seed).isZero();
        }
    }

    private static List<String> flags() {
        List<String> flags = new ArrayList<>(List.of("-Xmx256m", "-XX:TieredStopAtLevel=1"));
        for (String name : System.getProperties().stringPropertyNames()) {
            if (name.startsWith("mainstay.")) {
                flags.add("-D" + name + "=" + System.getProperty(name));
            }
        }
        return flags;
    }
}
