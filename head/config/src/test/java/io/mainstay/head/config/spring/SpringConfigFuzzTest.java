package io.mainstay.head.config.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.configuration.api.DocumentContent;
import io.mainstay.configuration.properties.YamlFlattener;
import io.mainstay.head.config.ConfigRequestException;
import io.mainstay.head.config.ConfigResponse;
import io.mainstay.head.web.PathSegments;
import io.mainstay.platform.sim.Fuzzer;

import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

class SpringConfigFuzzTest {
    private static void render(String name, byte[] content) {
        ExpansionBudget budget = new ExpansionBudget();
        List<FlatPropertySource> sources =
                new EnvironmentLoader(
                                each -> each.equals(name) ? DocumentContent.wrap(content) : null,
                                budget)
                        .load(List.of(""), List.of("shop"), List.of("dev"));
        Map<String, Object> merged = MergedProperties.merge(sources);
        LenientPlaceholders placeholders = new LenientPlaceholders(sources, budget);
        merged.values().forEach(value -> placeholders.resolve(value.toString()));
        Map<String, Object> tree = MergedProperties.nest(merged, budget);
        ConfigResponse.json(tree);
        BlockYamlWriter.write(tree, budget);
    }

    @Test
    void yamlDocuments() throws Exception {
        Fuzzer.ofText(
                        "a: &x {404: [1:30.5, !!int '7', '${b:${a}}']}\nb: {<<: *x}\nspring.profiles.group.dev: [eu]\n---\nspring.config: {activate.on-profile: (dev | x) & !y, import: db.yml}")
                .allocating(128 << 20)
                .rejectingWith(ConfigRequestException.class)
                .run(300, input -> render("shop.yml", input));
    }

    @Test
    void propertiesDocuments() throws Exception {
        Fuzzer.ofText("a[1][0].b=${c}\nc=\\u00e9\\\n d\n#---\ne[]=1,2\\,3\nc.x[y]=\\${z}")
                .rejectingWith(ConfigRequestException.class)
                .allocating(128 << 20)
                .run(300, input -> render("shop.properties", input));
    }

    @Test
    void paths() throws Exception {
        Fuzzer.ofText("/main/my-shop-dev.yml", "/a,b/dev/x(_)y/dir/file.txt")
                .rejectingWith(ConfigRequestException.class)
                .run(
                        1_000,
                        input ->
                                SpringConfigPath.names(
                                        SpringConfigPath.parse(
                                                        PathSegments.of(new String(input, UTF_8)),
                                                        false)
                                                .profile()));
    }

    @Test
    void nestedYamlKeepsEveryPropertyOfConflictingKeys() throws Exception {
        List<String> steps = List.of(".a", ".b", "[0]", "[1]", "[x]", "[01]", ".", ".on", ".7");
        Random random = new Random(1);
        for (int round = 0; round < 1_000; round++) {
            Map<String, Object> flat = new LinkedHashMap<>();
            for (int i = 0; i < 5; i++) {
                flat.put(
                        "k"
                                + random.ints(random.nextInt(4), 0, steps.size())
                                        .mapToObj(steps::get)
                                        .collect(Collectors.joining()),
                        "0" + i);
            }
            String yaml =
                    BlockYamlWriter.write(
                            MergedProperties.nest(flat, new ExpansionBudget()),
                            new ExpansionBudget());
            Map<String, Object> read = new HashMap<>();
            // A gap in a list is read as an empty value.
            YamlFlattener.read(yaml, ExpansionBudget.PER_DOCUMENT).getFirst().stream()
                    .filter(entry -> !entry.value().isEmpty())
                    .forEach(entry -> read.put(entry.key(), entry.typedValue()));
            assertThat(read).as(yaml).isEqualTo(flat);
        }
    }

    @Test
    void exponentialPlaceholdersAreRejected() {
        String doubling =
                IntStream.range(0, 35)
                        .mapToObj(i -> "k%d=${k%d}${k%d}".formatted(i, i + 1, i + 1))
                        .collect(Collectors.joining("\n"));
        assertThatThrownBy(() -> render("shop.properties", doubling.getBytes(UTF_8)))
                .isInstanceOf(ConfigRequestException.class);
    }
}
