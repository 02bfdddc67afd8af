package io.mainstay.spring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Identifies the machine that the application runs on, so that a node can distinguish a machine
/// failure from a network fault. The default is the Linux boot id, which all containers on a
/// machine share.
final class MachineIdentity {

    /// The metadata key that the node reads.
    static final String KEY = "mainstay.machine";

    private static final Path BOOT_ID_FILE = Path.of("/proc/sys/kernel/random/boot_id");

    private MachineIdentity() {}

    /// @param configured the name from the application's configuration; may be blank
    /// @return empty if there is no name; the node then uses the source address of the heartbeats
    static String name(String configured) {
        return configured.isBlank() ? readBootId(BOOT_ID_FILE) : configured;
    }

    static String readBootId(Path file) {
        try {
            return Files.readString(file).strip();
        } catch (IOException | SecurityException notLinux) {
            return "";
        }
    }
}
