package io.mainstay.configuration.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.common.Utf8Validator;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/// Reads and writes the zip files that Nacos exports: a file `GROUP/name` for each document, and
/// optionally one with their metadata. Contents are copied byte for byte.
///
/// A call processes up to 32 MiB, so it must not run on an event loop.
public final class DocumentArchive {

    /// The limit of an archive, both compressed and uncompressed, including its metadata.
    public static final int MAX_ZIP_BYTES = DocumentLimits.MAX_BATCH_BYTES;

    /// Leaves room for directories and for the files that desktops add.
    private static final int MAX_ENTRIES = 4 * DocumentLimits.MAX_BATCH_DOCUMENTS;

    private static final int MAX_PATH_CHARS = 512;
    private static final int MAX_METADATA_BYTES = 8 << 20;
    private static final int END_RECORD_SIGNATURE = 0x06054b50;
    private static final int END_RECORD_BYTES = 22;
    private static final int END_RECORD_COUNT_POSITION = 10;
    private static final Pattern DESKTOP_FILE = Pattern.compile("__MACOSX/.*|(.*/)?\\.DS_Store");

    /// The format of the metadata.
    public enum Format {
        /// Only the application of each document.
        V1(".meta.yml"),
        V2(".metadata.yml");

        private final String file;

        Format(String file) {
            this.file = file;
        }
    }

    /// Signals an archive that is malformed or too large. The message quotes no content.
    public static final class InvalidException extends Exception {
        private static final long serialVersionUID = 1L;

        InvalidException(String message) {
            super(message);
        }
    }

    private DocumentArchive() {}

    /// Returns unconditional drafts. Those that the metadata does not fully describe inherit it.
    public static List<DocumentDraft> read(byte[] zip, String namespace) throws InvalidException {
        Map<String, byte[]> files = unzip(zip);
        Map<String, String> applications =
                ArchiveMetadataCodec.decodeV1(takeText(files, Format.V1.file));
        Map<String, DocumentMetadata> described =
                ArchiveMetadataCodec.decodeV2(takeText(files, Format.V2.file));
        checkCount(files.size());
        List<DocumentDraft> drafts = new ArrayList<>();
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            DocumentKey key = keyOf(namespace, file.getKey());
            checkUtf8(file.getKey(), file.getValue());
            DocumentContent content = DocumentContent.wrap(file.getValue());
            DocumentMetadata metadata = described.get(file.getKey());
            String application = applications.getOrDefault(ArchiveMetadataCodec.v1Key(key), "");
            drafts.add(
                    metadata != null
                            ? DocumentDraft.of(key, content, metadata)
                            : DocumentDraft.of(
                                            key,
                                            content,
                                            new DocumentMetadata("", "", application, "", ""))
                                    .inheritingMetadata());
        }
        if (drafts.isEmpty()) {
            throw new InvalidException("The archive has no documents");
        }
        return drafts;
    }

    private static DocumentKey keyOf(String namespace, String path) throws InvalidException {
        String[] parts = path.split("/", -1);
        if (parts.length != 2) {
            throw new InvalidException(
                    "File '%s' is misplaced: expected GROUP/NAME, with the groups at the top level"
                            .formatted(path));
        }
        DocumentKey key = new DocumentKey(namespace, parts[0], parts[1]);
        String error = key.validate();
        if (error != null) {
            throw new InvalidException("File '" + path + "': " + error);
        }
        return key;
    }

    private static String takeText(Map<String, byte[]> files, String path) throws InvalidException {
        byte[] bytes = files.remove(path);
        if (bytes == null) {
            return "";
        }
        checkUtf8(path, bytes);
        return DocumentContent.wrap(bytes).textWithoutMark();
    }

    private static void checkUtf8(String path, byte[] bytes) throws InvalidException {
        String error = Utf8Validator.validate(bytes);
        if (error != null) {
            throw new InvalidException("File '" + path + "' " + error);
        }
    }

    private static Map<String, byte[]> unzip(byte[] zip) throws InvalidException {
        Map<String, byte[]> files = new TreeMap<>();
        int entries = 0;
        long totalBytes = 0;
        try (ZipInputStream in = new ZipInputStream(new ByteArrayInputStream(zip))) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                // PowerShell writes backslashes, and tar a leading dot.
                String path = entry.getName().replace('\\', '/').replaceFirst("^\\./(?=.)", "");
                if (++entries > MAX_ENTRIES || path.length() > MAX_PATH_CHARS) {
                    throw new InvalidException(
                            "The archive has more than %d entries, or a path of more than %d characters"
                                    .formatted(MAX_ENTRIES, MAX_PATH_CHARS));
                }
                // Ignored entries count too, because skipping one inflates it.
                byte[] bytes = in.readNBytes(maxBytes(path) + 1);
                checkFileSize(path, bytes);
                totalBytes += bytes.length;
                checkTotalSize(totalBytes);
                if (!path.endsWith("/")
                        && !DESKTOP_FILE.matcher(path).matches()
                        && files.put(path, bytes) != null) {
                    throw new InvalidException("File '" + path + "' is in the archive twice");
                }
            }
        } catch (IOException | IllegalArgumentException corrupt) {
            throw new InvalidException(
                    "The zip file is corrupt or encrypted, or its file names are not UTF-8: "
                            + corrupt.getMessage());
        }
        if (declaredEntries(zip) != entries) {
            throw new InvalidException("The file is not a zip file, or is incomplete");
        }
        return files;
    }

    /// Returns the entry count of the end record, or -1. `ZipInputStream` never reads that record, and
    /// takes a truncated or corrupt entry header for the end of the archive.
    private static int declaredEntries(byte[] zip) {
        ByteBuffer bytes = ByteBuffer.wrap(zip).order(ByteOrder.LITTLE_ENDIAN);
        for (int at = zip.length - END_RECORD_BYTES; at >= 0; at--) {
            if (bytes.getInt(at) == END_RECORD_SIGNATURE) {
                return bytes.getChar(at + END_RECORD_COUNT_POSITION);
            }
        }
        return -1;
    }

    /// Writes the main versions among `documents`, within the limits that [#read] accepts.
    public static byte[] write(List<Document> documents, Format format) throws InvalidException {
        List<Document> main = documents.stream().filter(each -> each.gray() == null).toList();
        checkCount(main.size());
        Map<String, byte[]> files = new LinkedHashMap<>();
        main.forEach(
                each ->
                        files.put(
                                each.key().group() + "/" + each.key().name(),
                                each.content().bytes()));
        byte[] metadata =
                (format == Format.V1
                                ? ArchiveMetadataCodec.encodeV1(main)
                                : ArchiveMetadataCodec.encodeV2(main))
                        .getBytes(UTF_8);
        checkFileSize(format.file, metadata);
        if (metadata.length > 0) {
            files.put(format.file, metadata);
        }
        checkTotalSize(files.values().stream().mapToLong(bytes -> bytes.length).sum());
        ByteArrayOutputStream zip = new ByteArrayOutputStream();
        try (ZipOutputStream out = new ZipOutputStream(zip)) {
            for (Map.Entry<String, byte[]> file : files.entrySet()) {
                out.putNextEntry(new ZipEntry(file.getKey()));
                out.write(file.getValue());
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        checkTotalSize(zip.size());
        return zip.toByteArray();
    }

    private static int maxBytes(String path) {
        return path.equals(Format.V1.file) || path.equals(Format.V2.file)
                ? MAX_METADATA_BYTES
                : DocumentLimits.MAX_CONTENT_BYTES;
    }

    private static void checkFileSize(String path, byte[] bytes) throws InvalidException {
        if (bytes.length > maxBytes(path)) {
            throw new InvalidException(
                    "File '%s' exceeds the limit of %d bytes".formatted(path, maxBytes(path)));
        }
    }

    private static void checkTotalSize(long bytes) throws InvalidException {
        if (bytes > MAX_ZIP_BYTES) {
            throw new InvalidException(
                    "An archive holds at most %d bytes: transfer the documents in parts"
                            .formatted(MAX_ZIP_BYTES));
        }
    }

    static void checkCount(int documents) throws InvalidException {
        if (documents > DocumentLimits.MAX_BATCH_DOCUMENTS) {
            throw new InvalidException(
                    "An archive holds at most %d documents: transfer them in parts"
                            .formatted(DocumentLimits.MAX_BATCH_DOCUMENTS));
        }
    }
}
