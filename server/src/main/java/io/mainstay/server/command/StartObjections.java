package io.mainstay.server.command;

import io.mainstay.kernel.group.RaftGroups;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.journal.JournalVerifier;
import io.mainstay.kernel.journal.VerifyReport;
import io.mainstay.platform.real.FileDisk;
import io.mainstay.server.config.DataDirectory;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.config.TlsFiles;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/// What `mainstay start` would refuse although every value is allowed: files, addresses, ports and the data directory are looked at, and none is changed.
final class StartObjections {

    private final NodeConfig config;
    private final List<String> sentences = new ArrayList<>();

    private StartObjections(NodeConfig config) {
        this.config = config;
    }

    /// @param running whether a node runs on the data directory; its ports and its journal are not looked at then
    record Found(List<String> sentences, boolean running) {}

    static Found of(NodeConfig config) {
        return new StartObjections(config).find();
    }

    private Found find() {
        TlsFiles.objection(config).ifPresent(sentences::add);
        DataDirectory.objection(config.dataDir()).ifPresent(sentences::add);
        boolean running = isRunning(config.dataDir().resolve("lock"));
        if (address() && !running) {
            ports();
        }
        try {
            directory(running);
        } catch (IOException unreadable) {
            sentences.add("data.dir: " + unreadable.getMessage());
        }
        return new Found(List.copyOf(sentences), running);
    }

    private static boolean isRunning(Path lock) {
        try (FileChannel channel = FileChannel.open(lock, StandardOpenOption.WRITE);
                FileLock own = channel.tryLock()) {
            return own == null;
        } catch (IOException noNodeWasHere) {
            return false;
        }
    }

    private boolean address() {
        try (Socket socket = new Socket()) {
            socket.bind(new InetSocketAddress(InetAddress.getByName(config.bind()), 0));
            return true;
        } catch (UnknownHostException unknown) {
            sentences.add("bind: there is no address of the name " + config.bind());
        } catch (IOException notOurs) {
            sentences.add("bind: %s is no address of this machine".formatted(config.bind()));
        }
        return false;
    }

    private void ports() {
        config.house().heads().stream()
                .filter(head -> head.isEnabled(config.values()) && !head.toleratesPortConflict(config.values()))
                .flatMap(head -> head.ports().stream())
                .filter(port -> port.isEnabled(config.values()) && port.port(config.values()) != 0)
                .forEach(port -> port(port.id() + ".port", port.port(config.values())));
    }

    private void port(String key, int port) {
        // Bound and never listening: nobody can connect meanwhile.
        try (Socket socket = new Socket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getByName(config.bind()), port));
        } catch (IOException taken) {
            sentences.add(
                    "%s: %s:%d cannot be listened on: %s"
                            .formatted(key, config.bind(), port, taken.getMessage()));
        }
    }

    private void directory(boolean running) throws IOException {
        Path directory = config.dataDir();
        boolean used = Files.isRegularFile(directory.resolve("identity"));
        if (!used) {
            if (config.beyondLoopback()) {
                sentences.add(
                        "bind: other machines can reach %s, and there are no users yet: 'mainstay user init' makes the first"
                                .formatted(config.bind()));
            }
            return;
        }
        FileDisk disk = new FileDisk(directory);
        try {
            RaftGroups.dataGroups(disk, config.dataGroups());
        } catch (IOException other) {
            sentences.add("data.dir: " + other.getMessage());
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
        } catch (IOException other) {
            sentences.add("data.dir: " + other.getMessage());
        }
        if (!journal.isIntact()) {
            sentences.add(
                    "data.dir: the journal is damaged; 'mainstay journal verify --data %s' says where"
                            .formatted(directory));
        }
    }
}
