package io.mainstay.packaging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The base layer of the image: the build machine's libc and shell, and the few files that they
/// need. It contains nothing else that could need an update.
final class ImageBaseLayer {

    /// Matches `ldd` lines: `libc.so.6 => /lib/x86_64-linux-gnu/libc.so.6 (0x…)` and
    /// `/lib64/ld-linux-x86-64.so.2 (0x…)`.
    private static final Pattern LIBRARY = Pattern.compile("^\\s*(?:\\S+ => )?(/\\S+) \\(0x");

    private static final Path SHELL = Path.of("/bin/dash");

    private ImageBaseLayer() {}

    /// Whether the build machine is a Linux with glibc and dash, such as Debian or Ubuntu.
    static boolean isAvailable() {
        return Files.isExecutable(SHELL)
                && Files.isExecutable(Path.of("/usr/bin/ldd"))
                && Files.exists(Path.of("/usr/share/doc/libc6/copyright"));
    }

    /// @param runtime the Java runtime whose native libraries the layer must support
    /// @param user the uid that the image runs as
    static PackageFileTree of(Path runtime, int user) throws IOException {
        PackageFileTree files =
                new PackageFileTree()
                        .file("bin/sh", PackageFileTree.EXECUTABLE, SHELL)
                        .text(
                                "etc/passwd",
                                "root:x:0:0:root:/root:/bin/sh\nmainstay:x:%d:%d::/data:/bin/sh\n"
                                        .formatted(user, user))
                        .text("etc/group", "root:x:0:\nmainstay:x:%d:\n".formatted(user))
                        .text("etc/nsswitch.conf", "hosts: files dns\n")
                        .directory("tmp", 01777, 0)
                        .directory("data", 0750, user);
        for (String library : libraries(runtime)) {
            files.file(library.substring(1), PackageFileTree.EXECUTABLE, Path.of(library));
        }
        for (String owner : List.of("libc6", "dash")) {
            String licence = "usr/share/doc/" + owner + "/copyright";
            if (Files.exists(Path.of("/" + licence))) {
                files.file(licence, PackageFileTree.REGULAR, Path.of("/" + licence));
            }
        }
        return files;
    }

    private static Set<String> libraries(Path runtime) throws IOException {
        Set<String> libraries = new TreeSet<>();
        try (Stream<Path> files = Files.walk(runtime)) {
            Stream<Path> natives =
                    files.filter(
                            file ->
                                    file.toString().endsWith(".so")
                                            || file.endsWith(Path.of("bin", "java")));
            for (Path file : Stream.concat(natives, Stream.of(SHELL)).toList()) {
                for (String line : ExternalCommandRunner.run("ldd", file.toString()).split("\n")) {
                    Matcher library = LIBRARY.matcher(line);
                    if (library.find() && !library.group(1).startsWith(runtime.toString())) {
                        libraries.add(library.group(1));
                    }
                }
            }
        }
        return libraries;
    }
}
