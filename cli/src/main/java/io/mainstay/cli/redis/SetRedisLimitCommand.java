package io.mainstay.cli.redis;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.QuantityFormatter;
import io.mainstay.common.setting.ByteSize;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.util.Map;

/// `mainstay redis limit`
@Command(
        name = "limit",
        description =
                "Sets the memory limit of all keys on each node. At the limit, databases with an eviction policy lose keys; if none can, writes are rejected.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay redis limit 512MiB", "  mainstay redis limit auto"})
final class SetRedisLimitCommand extends AdminCommand {

    @Parameters(
            paramLabel = "SIZE",
            description =
                    "Bytes, KiB, MiB or GiB; or 'auto' for the memory that other stored state leaves.")
    private String size = "";

    @Override
    protected int run(AdminClient client) {
        long bytes;
        try {
            bytes = size.equals("auto") ? 0 : ByteSize.parse(size);
        } catch (NumberFormatException e) {
            throw new CliException(
                    ExitCode.USAGE,
                    "invalid size '" + size + "' (allowed: a size such as 512MiB, or auto)",
                    e);
        }
        printResult(
                client.put("/redis/memory", Map.of("maxBytes", bytes)),
                "memory limit: " + (bytes == 0 ? "automatic" : QuantityFormatter.bytes(bytes)));
        return ExitCode.OK;
    }
}
