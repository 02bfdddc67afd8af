package io.mainstay.server.golden;

import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.mainstay.platform.sim.Fuzzer;

import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/// Mutates the golden bytes of commands, snapshots and peer frames. A decoder may reject them with
/// any exception, but must not loop, overflow the stack or allocate from a corrupt length.
class GoldenBytesFuzzTest {

    @TestFactory
    Stream<DynamicTest> commandsAndPeerFrames() throws Exception {
        List<GoldenFormat<?>> formats = new ArrayList<>(PeerCatalog.all());
        MachineCatalog.ALL.forEach(machine -> formats.add(machine.commands()));
        return formats.stream().map(format -> fuzz(format.name(), format.decoder()));
    }

    @TestFactory
    Stream<DynamicTest> snapshots() {
        return MachineCatalog.ALL.stream()
                .map(
                        machine ->
                                fuzz(
                                        machine.snapshots(),
                                        (version, bytes) -> {
                                            machine.factory().get().restore(version, bytes);
                                            return machine;
                                        }));
    }

    private static DynamicTest fuzz(String name, GoldenFormat.Decoder<?> decoder) {
        return dynamicTest(
                name,
                () -> {
                    List<GoldenSample> samples =
                            GoldenSample.read(name).stream()
                                    .filter(sample -> !sample.hex().isEmpty())
                                    .toList();
                    for (int version :
                            samples.stream().map(GoldenSample::version).distinct().toList()) {
                        Fuzzer.of(bytesOf(samples, version))
                                .rejectingWith(
                                        RuntimeException.class,
                                        IOException.class,
                                        GeneralSecurityException.class)
                                .allocating(8 << 20)
                                .run(100, input -> decoder.decode(version, ByteBuffer.wrap(input)));
                    }
                });
    }

    private static byte[][] bytesOf(List<GoldenSample> samples, int version) {
        return samples.stream()
                .filter(sample -> sample.version() == version)
                .map(sample -> HexFormat.of().parseHex(sample.hex()))
                .toArray(byte[][]::new);
    }
}
