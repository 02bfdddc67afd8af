package io.mainstay.server.command;

import io.mainstay.common.memory.JvmMemory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The `doctor` checks of the machine and the JVM. Each check takes its input as a parameter, so
/// that a test can trigger it.
final class MachineChecks {

    static final long MIN_FILES = 4_096;
    static final long MIN_HEAP_BYTES = 128L << 20;
    private static final Instant EARLIEST_VALID_TIME = Instant.parse("2026-01-01T00:00:00Z");
    private static final Pattern NOFILE = Pattern.compile("Max open files\\s+(\\d+|unlimited)\\s");

    private MachineChecks() {}

    static List<DoctorFinding> checkAll() {
        List<DoctorFinding> findings = new ArrayList<>();
        findings.add(checkJdk(Runtime.version().feature()));
        findings.add(checkHeap(JvmMemory.current().heapBytes()));
        findings.add(checkProcessors(Runtime.getRuntime().availableProcessors()));
        findings.add(checkOpenFiles(readLimits()));
        findings.add(checkClock(Instant.now()));
        findings.add(checkEncoding(java.nio.charset.Charset.defaultCharset().name()));
        return findings;
    }

    static DoctorFinding checkJdk(int feature) {
        return feature >= 25
                ? DoctorFinding.ok("jdk", "Java " + feature)
                : DoctorFinding.bad("jdk", "Java " + feature + " is too old", "Install JDK 25.");
    }

    static DoctorFinding checkHeap(long bytes) {
        String size = (bytes >> 20) + " MiB of heap";
        return bytes >= MIN_HEAP_BYTES
                ? DoctorFinding.ok("heap", size)
                : DoctorFinding.warn(
                        "heap", size + " is too small", "Set MAINSTAY_JAVA_OPTS=-Xmx512m or more.");
    }

    static DoctorFinding checkProcessors(int count) {
        return count >= 2
                ? DoctorFinding.ok("processors", count + " processors")
                : DoctorFinding.warn(
                        "processors",
                        "only one processor: network and disk I/O delay each other",
                        "Give the node at least two processors.");
    }

    /// @param limits the content of /proc/self/limits; empty if the system has no such file
    static DoctorFinding checkOpenFiles(String limits) {
        Matcher found = NOFILE.matcher(limits);
        if (!found.find()) {
            return DoctorFinding.ok("open-files", "no limit is known on this system");
        }
        String limit = found.group(1);
        boolean enough = limit.equals("unlimited") || Long.parseLong(limit) >= MIN_FILES;
        return enough
                ? DoctorFinding.ok("open-files", limit + " open files allowed")
                : DoctorFinding.warn(
                        "open-files",
                        "only " + limit + " open files allowed; each connection needs one",
                        "Raise the limit: ulimit -n 65536, or LimitNOFILE= in the systemd unit.");
    }

    static DoctorFinding checkClock(Instant now) {
        return now.isAfter(EARLIEST_VALID_TIME)
                ? DoctorFinding.ok(
                        "clock", "the system time is " + now.truncatedTo(ChronoUnit.SECONDS))
                : DoctorFinding.bad(
                        "clock",
                        "the system time is " + now + ", which is before this program was built",
                        "Set the clock and enable NTP.");
    }

    static DoctorFinding checkEncoding(String charset) {
        return charset.equals("UTF-8")
                ? DoctorFinding.ok("encoding", charset)
                : DoctorFinding.warn(
                        "encoding",
                        "the default charset is " + charset,
                        "Start Java without -Dfile.encoding.");
    }

    private static String readLimits() {
        Path file = Path.of("/proc/self/limits");
        try {
            return Files.isReadable(file) ? Files.readString(file) : "";
        } catch (IOException unreadable) {
            // Unreadable limits count as unknown.
            return "";
        }
    }
}
