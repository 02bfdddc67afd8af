package io.mainstay.server.command;

import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.journal.JournalVerifier;
import io.mainstay.kernel.journal.VerifyReport;
import io.mainstay.platform.real.FileDisk;
import io.mainstay.server.config.DataDirectoryValidator;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.config.TlsFileValidator;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Finds the problems that would make `mainstay start` fail although every value is valid. Checks
/// files, addresses, ports and the data directory without changing them.
final class PreflightChecks {

    private final NodeConfig config;
    private final List<String> problems = new ArrayList<>();

    private PreflightChecks(NodeConfig config) {
        this.config = config;
    }

    /// @param running whether a node is running on the data directory; if so, its ports and journal
    ///     are not checked
    record Result(List<String> problems, boolean running) {}

    static Result run(NodeConfig config) {
        return new PreflightChecks(config).checkAll();
    }

    /// Rejects a standby whose node could not start, while the old cluster is still unaffected.
    ///
    /// @param checksAddress whether to check `bind` and the ports; false before the promotion,
    ///     since the address may move with it
    static void requireAbleToServe(NodeConfig config, boolean checksAddress) throws IOException {
        PreflightChecks checks = new PreflightChecks(config);
        TlsFileValidator.findProblem(config).ifPresent(checks.problems::add);
        if (checksAddress && checks.checkAddress()) {
            checks.checkPorts();
        }
        if (!checks.problems.isEmpty()) {
            throw new IOException(
                    "The standby could not serve with this configuration: "
                            + String.join("; ", checks.problems));
        }
    }

    private Result checkAll() {
        TlsFileValidator.findProblem(config).ifPresent(problems::add);
        DataDirectoryValidator.findProblem(config.dataDir()).ifPresent(problems::add);
        boolean running = RunningNodeProbe.isRunning(config.dataDir());
        if (checkAddress() && !running) {
            checkPorts();
        }
        try {
            checkDirectory(running);
        } catch (IOException unreadable) {
            problems.add("data.dir: " + unreadable.getMessage());
        }
        return new Result(List.copyOf(problems), running);
    }

    private boolean checkAddress() {
        try (Socket socket = new Socket()) {
            socket.bind(new InetSocketAddress(InetAddress.getByName(config.bind()), 0));
            return true;
        } catch (UnknownHostException unknown) {
            problems.add("bind: cannot resolve host name " + config.bind());
        } catch (IOException notLocal) {
            problems.add("bind: %s is not an address of this machine".formatted(config.bind()));
        }
        return false;
    }

    private void checkPorts() {
        config.modules().heads().stream()
                .filter(
                        head ->
                                head.isEnabled(config.values())
                                        && !head.toleratesPortConflict(config.values()))
                .flatMap(head -> head.enabledPorts(config.values()).stream())
                .filter(port -> port.number() != 0)
                .forEach(port -> checkPort(port.key(), port.number()));
    }

    private void checkPort(String key, int port) {
        // Bind without listening, so that no client can connect meanwhile.
        try (Socket socket = new Socket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getByName(config.bind()), port));
        } catch (IOException inUse) {
            problems.add(
                    "%s: cannot listen on %s:%d: %s"
                            .formatted(key, config.bind(), port, inUse.getMessage()));
        }
    }

    private void checkDirectory(boolean running) throws IOException {
        Path directory = config.dataDir();
        boolean initialized = Files.isRegularFile(directory.resolve("identity"));
        if (!initialized) {
            if (config.isExposed()) {
                problems.add(
                        "bind: %s is reachable from other machines, but there are no users yet: create the first with 'mainstay user init'"
                                .formatted(config.bind()));
            }
            return;
        }
        FileDisk disk = new FileDisk(directory);
        try {
            RaftGroups.dataGroups(disk, config.dataGroups());
        } catch (IOException mismatch) {
            problems.add("data.dir: " + mismatch.getMessage());
        }
        if (running) {
            return;
        }
        VerifyReport journal = JournalVerifier.verify(disk);
        try {
            JournalVerifier.checkSize(
                    disk,
                    new JournalConfig(
                            config.journal().segmentBytes(), config.journal().watermarkBytes()));
        } catch (IOException mismatch) {
            problems.add("data.dir: " + mismatch.getMessage());
        }
        if (!journal.isIntact()) {
            problems.add(
                    "data.dir: the journal is corrupt; run 'mainstay journal verify --data %s' for details"
                            .formatted(directory));
        }
    }
}
