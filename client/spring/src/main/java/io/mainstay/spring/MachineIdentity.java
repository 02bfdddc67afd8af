package io.mainstay.spring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Names the machine that the application runs on, so that a node can tell the death of a machine from a fault of the network. Linux has an identifier for
/// each start of its kernel, which all containers of a machine share.
final class MachineIdentity {

    /// Where a node looks for it.
    static final String KEY = "mainstay.machine";

    private static final Path BOOT_ID_FILE = Path.of("/proc/sys/kernel/random/boot_id");

    private MachineIdentity() {}

    /// @param configured by the application's configuration
    /// @return empty if there is no name; the node then goes by the address that beats come from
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
