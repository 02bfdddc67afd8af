package io.mainstay.codegen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.common.Check;
import io.mainstay.common.codec.FieldCodec;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/// Compiles declarations with the processor, and checks the bytes and levels of their codecs.
class CodecProcessorTest {

    private static final String SOURCE =
            """
            package sample;
            import io.mainstay.common.*;
            import io.mainstay.common.codec.*;
            import java.util.*;
            import org.jspecify.annotations.Nullable;
            public class Sample {
                %s
                public static List<Object> values() { return List.of(%s); }
            }
            """;

    @TempDir Path directory;

    private FieldCodec<Object> codec;

    @Test
    void fieldsFollowTheTagInOrder() throws Exception {
        assertThat(
                        encode(
                                """
                                @Encoded @Since(2) sealed interface Root {}
                                @Tag(1) record Put(String key, int ttl, boolean on, List<Long> ids) implements Root {}
                                @Tag(200) @Since(5) record Clear() implements Root {}
                                @Tag(3) @FieldOrder({"b", "a"}) record Swap(long a, @Biased(1) int b) implements Root {}
                                @Tag(4) record Scoped(Root inner, short scope) implements Root {}
                                """,
                                """
                                new Put("k", 300, true, List.of(1L, -1L)), new Clear(), new Swap(7, -1),
                                new Scoped(new Clear(), (short) 9)
                                """))
                .containsExactly(
                        "2:01016bac02010201ffffffffffffffffff01",
                        "5:c801",
                        "2:030007",
                        "5:04c80109");
    }

    @Test
    void mapsAndSetsAreSortedUnlessTheyAreSequenced() throws Exception {
        assertThat(
                        encode(
                                """
                                @Encoded record Root(Map<String, Integer> map, Set<Long> set, SequencedMap<String, Integer> ordered) {}
                                static SequencedMap<String, Integer> descending() { return new TreeMap<>(Map.of("a", 1, "b", 2)).reversed(); }
                                """,
                                "new Root(descending(), new TreeSet<>(Set.of(1L, 2L)).reversed(), descending())"))
                .containsExactly("0:0201610101620202010202016202016101");
    }

    @Test
    void nullsAreEncoded() throws Exception {
        assertThat(
                        encode(
                                """
                                @Encoded record Root(@Nullable String text, @Nullable Part part, Map<String, @Nullable String> map) {}
                                record Part(int number) {}
                                """,
                                """
                                new Root(null, null, Collections.singletonMap("a", null)),
                                new Root("", new Part(5), Map.of())
                                """))
                .containsExactly("0:000001016100", "0:01010500");
    }

    @Test
    void appendedFieldsKeepTheOldBytesAndLevelWhileTheyAreEmpty() throws Exception {
        assertThat(
                        encode(
                                """
                                @Encoded @Since(2)
                                record Root(int id, @Appended @Since(5) long ttl, @Appended @Since(6) List<String> tags) {}
                                """,
                                """
                                new Root(1, 0, List.of()), new Root(1, 9, List.of()), new Root(1, 0, List.of("a"))
                                """))
                .containsExactly("2:01", "5:0109", "6:0100010161");
        assertThatThrownBy(() -> codec.list().encode(List.of()))
                .isInstanceOf(Check.InvariantViolation.class);
    }

    @Test
    void theLevelIsTheHighestOfAllParts() throws Exception {
        assertThat(
                        encode(
                                """
                                @Encoded @Since(1) record Root(List<Mode> modes, Map<String, Size> sizes) {}
                                enum Mode implements NumberedEnum {
                                    OLD, @Since(4) NEW;
                                    public int number() { return this == OLD ? 7 : 8; }
                                }
                                record Size(int bytes) implements Leveled {
                                    public int requiredLevel() { return bytes > 9 ? 6 : 0; }
                                }
                                """,
                                """
                                new Root(List.of(Mode.OLD), Map.of("", new Size(1))),
                                new Root(List.of(Mode.OLD, Mode.NEW), Map.of()),
                                new Root(List.of(), Map.of("", new Size(10)))
                                """))
                .containsExactly("1:0107010001", "4:02070800", "6:0001000a");
    }

    @Test
    void aHandWrittenCodecSelectsOneOfSeveralTags() throws Exception {
        assertThat(
                        encode(
                                """
                                @Encoded sealed interface Root {}
                                @Tag({1, 2}) @CodedBy(Power.class) record Power(boolean on) implements Root {
                                    static void write(FieldWriter out, Power power) { out.number(power.on ? 2 : 1); }
                                    static Power read(FieldReader in, int tag) { return new Power(tag == 2); }
                                }
                                """,
                                "new Power(false), new Power(true)"))
                .containsExactly("0:01", "0:02");
    }

    @Test
    void malformedInputFailsACheck() throws Exception {
        encode(
                "@Encoded sealed interface Root {} @Tag(1) record All(List<String> names) implements Root {}",
                "new All(List.of())");
        // An unknown tag, a tag that equals 1 as an int, a huge count and a truncated string.
        for (String hex : List.of("02", "818080801000", "01ffffffff07", "010105")) {
            assertThatThrownBy(() -> codec.decode(ByteBuffer.wrap(HexFormat.of().parseHex(hex))))
                    .isInstanceOf(Check.InvariantViolation.class);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    sealed interface Root {} record A() implements Root {} | A needs a @Tag
                    sealed interface Root {} @Tag(1) record A() implements Root {} @Tag(1) record B() implements Root {} | @Tag(1) twice
                    record Root(double ratio) {} | Root.ratio has the type double
                    record Root(Thread.State state) {} | Root.state has the type java.lang.Thread.State
                    record Root(Set<Root> all) {} | Root.all has keys
                    record Root(@Appended int a, int b) {} | Root.a is or contains an @Appended field
                    record Root(A a, int b) {} record A(@Appended int c) {} | Root.a is or contains an @Appended field
                    record Root(List<A> all) {} record A(int b, @Appended int c) {} | Root.all repeats
                    record Root(List<A> all) {} record A() {} | Root.all repeats
                    record Root(@Since(6) int a) {} | must be @Appended
                    record Root(@Appended A a) {} record A(int b) {} | has no empty value
                    @FieldOrder({"a", "a"}) record Root(int a, int b) {} | must name each
                    @Tag({1, 2}) record Root() {} | needs @CodedBy
                    private record Root(int a) {} | is private
                    """)
    void anAmbiguousDeclarationDoesNotCompile(String declaration, String error) throws IOException {
        assertThat(compile("@Encoded " + declaration, "")).contains("error", error);
    }

    /// Returns each value as `level:hex`, and checks that its bytes decode to it.
    @SuppressWarnings("unchecked")
    private List<String> encode(String declarations, String values) throws Exception {
        assertThat(compile(declarations, values)).isEmpty();
        ClassLoader loader =
                new URLClassLoader(
                        new URL[] {directory.toUri().toURL()}, getClass().getClassLoader());
        codec = FieldCodec.of((Class<Object>) loader.loadClass("sample.Sample$Root"));
        List<String> encoded = new ArrayList<>();
        for (Object value :
                (List<?>) loader.loadClass("sample.Sample").getMethod("values").invoke(null)) {
            ByteBuffer bytes = codec.encode(value);
            encoded.add(
                    codec.levelOf(value)
                            + ":"
                            + HexFormat.of().formatHex(bytes.array(), 0, bytes.limit()));
            assertThat(codec.decode(bytes)).isEqualTo(value);
            assertThat(bytes.hasRemaining()).isFalse();
        }
        return encoded;
    }

    /// Returns the compiler's messages.
    private String compile(String declarations, String values) throws IOException {
        Path source =
                Files.writeString(
                        directory.resolve("Sample.java"), SOURCE.formatted(declarations, values));
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter messages = new StringWriter();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            var task =
                    compiler.getTask(
                            messages,
                            files,
                            null,
                            List.of("-d", directory.toString()),
                            null,
                            files.getJavaFileObjects(source));
            task.setProcessors(List.of(new CodecProcessor()));
            task.call();
        }
        return messages.toString();
    }
}
