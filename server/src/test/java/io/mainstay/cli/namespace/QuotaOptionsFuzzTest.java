package io.mainstay.cli.namespace;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.platform.sim.Fuzzer;

import org.junit.jupiter.api.Test;

import picocli.CommandLine;

class QuotaOptionsFuzzTest {
    @Test
    void quotas() throws Exception {
        QuotaOptions options = new QuotaOptions();
        CommandLine parser = new CommandLine(options);
        Fuzzer.ofText("topics=10", "znodes=none", "jobs=999999999999999999")
                .rejectingWith(CliException.class, CommandLine.ParameterException.class)
                .run(
                        1_000,
                        input -> {
                            parser.parseArgs("--quota=" + new String(input, UTF_8));
                            CliJson.write(options.body());
                        });
    }
}
