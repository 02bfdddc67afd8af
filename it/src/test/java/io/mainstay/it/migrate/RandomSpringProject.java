package io.mainstay.it.migrate;

import io.mainstay.cli.CliJson;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Generates an application whose sources contradict each other. Each value names its source.
final class RandomSpringProject {
    static final List<String> KEYS =
            IntStream.range(0, 24).mapToObj(i -> "shop.key-" + (char) ('a' + i)).toList();

    private static final List<String> PROFILES = List.of("base", "cache", "prod", "east");
    private static final List<String> IMPORTED =
            List.of("redis.yml", "mq.properties", "more/db.yml", "more/pool.yml");

    private final ShopProject project;
    private final Random random;

    private RandomSpringProject(ShopProject project, long seed) {
        this.project = project;
        random = new Random(seed * 0x9E3779B97F4A7C15L);
    }

    static void write(ShopProject project, long seed) throws IOException {
        RandomSpringProject generator = new RandomSpringProject(project, seed);
        generator.writeFiles();
        generator.writeLaunch();
    }

    private void writeFiles() throws IOException {
        List<String> names = new ArrayList<>(IMPORTED);
        names.add("application.yml");
        for (String name :
                List.of("application.yaml", "application.properties", "config/application.yml")) {
            if (oneIn(3)) {
                names.add(name);
            }
        }
        for (String name : names) {
            writeFile(name, !IMPORTED.contains(name));
            for (String profile : List.of("base", "cache", "prod", "east", "default")) {
                if (oneIn(2)) {
                    writeFile(name.replace(".", "-" + profile + "."), false);
                }
            }
        }
    }

    private void writeFile(String name, boolean selectsProfiles) throws IOException {
        boolean isProperties = name.endsWith(".properties");
        List<String> documents = new ArrayList<>();
        for (int i = 0, count = 1 + random.nextInt(3); i < count; i++) {
            Map<String, String> values = values(name + "#" + i, 3);
            values.put("shop.origin", name + "#" + i);
            if (i > 0 && !oneIn(4)) {
                values.put(
                        "spring.config.activate.on-profile",
                        pick(List.of("prod", "!prod", "base & cache", "east,cache")));
            } else if (selectsProfiles) {
                for (String key :
                        List.of("active", "include", "default", "group.base", "group.cache")) {
                    if (oneIn(3)) {
                        values.put("spring.profiles." + key, some(PROFILES));
                    }
                }
            }
            if (oneIn(3)) {
                values.put(
                        "spring.config.import",
                        some(
                                IMPORTED.stream()
                                        .map(
                                                each ->
                                                        pick(
                                                                        List.of(
                                                                                "classpath:",
                                                                                "optional:classpath:/",
                                                                                "optional:"))
                                                                + each)
                                        .toList()));
            }
            StringBuilder text = new StringBuilder();
            values.forEach(
                    (key, value) ->
                            text.append(
                                    key
                                            + (isProperties ? "=" + value : ": '" + value + "'")
                                            + "\n"));
            documents.add(text.toString());
        }
        project.write(
                "app/src/main/resources/" + name,
                String.join(isProperties ? "#---\n" : "---\n", documents));
    }

    private void writeLaunch() throws IOException {
        Map<String, String> variables = new TreeMap<>();
        values("variable", 8)
                .forEach(
                        (key, value) ->
                                variables.put(
                                        key.replaceAll("[-_]", "")
                                                .replace('.', '_')
                                                .toUpperCase(Locale.ROOT),
                                        value));
        for (String name : List.of("SPRING_PROFILES_ACTIVE", "SPRING_PROFILES_INCLUDE")) {
            if (oneIn(3)) {
                variables.put(name, oneIn(4) ? "${NONE:" + pick(PROFILES) + "}" : some(PROFILES));
            }
        }
        for (String name : List.of("SPRING_CONFIG_IMPORT", "SPRING_CONFIG_ADDITIONAL_LOCATION")) {
            if (oneIn(5)) {
                variables.put(name, "classpath:" + pick(IMPORTED));
            }
        }
        variables.put("EMPTY", "");
        variables.put("SPRING_APPLICATION_JSON", CliJson.write(values("json", 8)));
        List<String> command = new ArrayList<>();
        values("property", 8).forEach((key, value) -> command.add("-D" + key + "=" + value));
        values("argument", 8).forEach((key, value) -> command.add("--" + key + "=" + value));
        project.write("keys.txt", String.join("\n", KEYS));
        project.write("command.txt", String.join("\n", command));
        project.write(
                "variables.txt",
                String.join("\n", variables.entrySet().stream().map(Object::toString).toList()));
        Map<String, Object> service =
                Map.of("build", "app", "environment", variables, "command", command);
        project.write(
                "compose.yaml",
                CliJson.write(Map.of("services", Map.of("app", service))).replace("$", "$$"));
    }

    private Map<String, String> values(String source, int oneIn) {
        Map<String, String> values = new TreeMap<>();
        for (String key : KEYS) {
            if (oneIn(oneIn)) {
                values.put(
                        pick(List.of(key, key, key.replace("-", ""), key.replace("-", "_"))),
                        pick(
                                List.of(
                                        source,
                                        source,
                                        source,
                                        "",
                                        "${shop.origin}",
                                        "${EMPTY:x}" + source,
                                        "${NONE:" + source + "}")));
            }
        }
        return values;
    }

    private boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    private String pick(List<String> options) {
        return options.get(random.nextInt(options.size()));
    }

    private String some(List<String> options) {
        List<String> shuffled = new ArrayList<>(options);
        Collections.shuffle(shuffled, random);
        return String.join(",", shuffled.subList(0, 1 + random.nextInt(2)));
    }
}
