package io.mainstay.bench.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.nio.file.Path;

class BenchJvmFlagsTest {

    @Test
    void compilerFlagsMatchTheLauncherScript() {
        assertThat(Path.of("../packaging/src/main/program/bin/mainstay"))
                .content()
                .contains("compiler_flags='" + String.join(" ", BenchJvmFlags.COMPILER) + "'");
    }
}
