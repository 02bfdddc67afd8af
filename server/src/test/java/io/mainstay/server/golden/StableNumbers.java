package io.mainstay.server.golden;

import io.mainstay.kernel.group.RaftFormats;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.server.MainSources;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Lists the numbers of enums with a `number()`, of calls and of frame kinds, as `type number
/// NAME`.
final class StableNumbers {

    static final String FILE = "numbers.txt";

    private static final Path PATH = GoldenSample.DIRECTORY.resolve(FILE);

    private StableNumbers() {}

    static List<String> present() throws IOException, ReflectiveOperationException {
        List<String> lines = new ArrayList<>();
        for (Class<?> type : MainSources.classesThatMention(" number() {")) {
            if (type.isEnum()
                    && Arrays.stream(type.getDeclaredMethods())
                            .anyMatch(
                                    method ->
                                            method.getName().equals("number")
                                                    && method.getParameterCount() == 0)) {
                Method number = type.getDeclaredMethod("number");
                number.setAccessible(true);
                for (Object constant : type.getEnumConstants()) {
                    lines.add(line(type, number.invoke(constant), ((Enum<?>) constant).name()));
                }
            }
        }
        for (Field call : RpcMethod.Numbers.class.getFields()) {
            lines.add(line(RpcMethod.Numbers.class, call.get(null), call.getName()));
        }
        for (Class<?> type : RaftFormats.WITH_KINDS) {
            for (Field kind : type.getDeclaredFields()) {
                if (kind.getType() == byte.class && Modifier.isStatic(kind.getModifiers())) {
                    kind.setAccessible(true);
                    lines.add(line(type, kind.get(null), kind.getName()));
                }
            }
        }
        return lines.stream().sorted().toList();
    }

    private static String line(Class<?> type, Object number, String name) {
        return type.getName().substring("io.mainstay.".length()) + " " + number + " " + name;
    }

    static List<String> recorded() throws IOException {
        return Files.exists(PATH) ? Files.readAllLines(PATH) : List.of();
    }

    static void append(List<String> present) throws IOException {
        List<String> added = new ArrayList<>(present);
        added.removeAll(recorded());
        Files.createDirectories(PATH.getParent());
        Files.write(PATH, added, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
}
