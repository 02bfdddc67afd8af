package io.mainstay.cli;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFile.ClassHierarchyResolverOption;
import java.lang.classfile.ClassFile.ConstantPoolSharingOption;
import java.lang.classfile.ClassFile.StackMapsOption;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.lang.constant.ClassDesc;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/// Rewrites the pre-Java 6 classes of a jar in the Java 17 class file format. The JVM does not put
/// such old classes in its AOT cache. It would load and verify picocli's classes for every command,
/// which takes a third of the run time. The build calls this before it creates the caches.
final class ClassVersionUpgrader {

    /// Licenses require a notice of modification.
    private static final String CHANGE_NOTICE =
            "The Mainstay build converted the classes of this jar to the Java 17 class file format. Nothing else was changed.\n";

    private ClassVersionUpgrader() {}

    /// @param jars the jars to rewrite in place
    public static void main(String[] jars) throws IOException {
        for (String jar : jars) {
            rewrite(Path.of(jar));
        }
    }

    /// Preserves the jar's modification time, because an AOT cache is valid only for that time.
    static void rewrite(Path jar) throws IOException {
        FileTime time = Files.getLastModifiedTime(jar);
        Map<ZipEntry, byte[]> entries = read(jar);
        Map<String, byte[]> classes = new HashMap<>();
        entries.forEach((entry, bytes) -> classes.put(entry.getName(), bytes));
        ClassFile format =
                ClassFile.of(
                        StackMapsOption.GENERATE_STACK_MAPS,
                        ConstantPoolSharingOption.NEW_POOL,
                        ClassHierarchyResolverOption.of(
                                ClassHierarchyResolver.ofResourceParsing(
                                                named -> classFile(classes, named))
                                        .orElse(ClassHierarchyResolver.defaultResolver())));
        if (entries.entrySet().stream().noneMatch(entry -> isOld(format, entry))) {
            return;
        }
        Path next = jar.resolveSibling(jar.getFileName() + ".new");
        try (OutputStream file = Files.newOutputStream(next);
                ZipOutputStream out = new ZipOutputStream(file)) {
            for (Map.Entry<ZipEntry, byte[]> entry : entries.entrySet()) {
                ZipEntry same = new ZipEntry(entry.getKey().getName());
                same.setTimeLocal(entry.getKey().getTimeLocal());
                out.putNextEntry(same);
                out.write(
                        isOld(format, entry)
                                ? upgrade(format, entry.getValue())
                                : entry.getValue());
                out.closeEntry();
            }
            ZipEntry notice = new ZipEntry("META-INF/CHANGED");
            notice.setTime(time.toMillis());
            out.putNextEntry(notice);
            out.write(CHANGE_NOTICE.getBytes(StandardCharsets.UTF_8));
            out.closeEntry();
        }
        Files.setLastModifiedTime(next, time);
        Files.move(next, jar, StandardCopyOption.REPLACE_EXISTING);
    }

    private static Map<ZipEntry, byte[]> read(Path jar) throws IOException {
        Map<ZipEntry, byte[]> entries = new LinkedHashMap<>();
        try (ZipInputStream in = new ZipInputStream(Files.newInputStream(jar))) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                entries.put(entry, in.readAllBytes());
            }
        }
        return entries;
    }

    private static @Nullable InputStream classFile(Map<String, byte[]> classes, ClassDesc named) {
        String descriptor = named.descriptorString();
        byte[] bytes = classes.get(descriptor.substring(1, descriptor.length() - 1) + ".class");
        return bytes == null ? null : new ByteArrayInputStream(bytes);
    }

    private static boolean isOld(ClassFile format, Map.Entry<ZipEntry, byte[]> entry) {
        return entry.getKey().getName().endsWith(".class")
                && format.parse(entry.getValue()).majorVersion() < ClassFile.JAVA_6_VERSION;
    }

    private static byte[] upgrade(ClassFile format, byte[] old) {
        ClassTransform version =
                (builder, element) -> {
                    if (element instanceof ClassFileVersion) {
                        builder.withVersion(ClassFile.JAVA_17_VERSION, 0);
                    } else {
                        builder.with(element);
                    }
                };
        // Transform the method bodies: copied code would lack the stack map frames that the newer
        // format requires.
        return format.transformClass(
                format.parse(old),
                version.andThen(ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL)));
    }
}
