package io.mainstay.gateway.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.gateway.file.RouteFileReader.ReadResult;
import io.mainstay.gateway.filter.PlanSettings;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RouteDefinition;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.MapPropertySource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/// Loads generated files with Spring Boot's own loaders, profile handling and `Binder`, and expects
/// the same routes from [RouteFileReader]. The beans have the shape of Spring Cloud Gateway's.
public class SpringBinderDifferentialTest {

    private static final String SETTING = "httpclient.connect-timeout";
    private static final String LIST_SETTING = "filter.secure-headers.disable";

    @TempDir Path directory;

    /// A predicate or filter.
    public static final class ClauseBean {
        private String name = "";
        private final LinkedHashMap<String, String> args = new LinkedHashMap<>();

        public ClauseBean() {}

        public ClauseBean(String text) {
            Clause clause = Clause.of(text);
            name = clause.name();
            args.putAll(clause.args());
        }

        public void setName(String name) {
            this.name = name;
        }

        public Map<String, String> getArgs() {
            return args;
        }
    }

    /// A route.
    public static final class RouteBean {
        private String id = "";
        private String uri = "";
        private int order;
        private final List<ClauseBean> predicates = new ArrayList<>();
        private final List<ClauseBean> filters = new ArrayList<>();
        private final Map<String, Object> metadata = new LinkedHashMap<>();

        public RouteBean() {}

        public RouteBean(String text) {
            id = text.substring(0, text.indexOf('='));
            List<String> parts = List.of(text.substring(id.length() + 1).split(",", -1));
            uri = parts.getFirst();
            parts.stream().skip(1).map(ClauseBean::new).forEach(predicates::add);
        }

        public void setId(String id) {
            this.id = id;
        }

        public void setUri(String uri) {
            this.uri = uri;
        }

        public void setOrder(int order) {
            this.order = order;
        }

        public List<ClauseBean> getPredicates() {
            return predicates;
        }

        public List<ClauseBean> getFilters() {
            return filters;
        }

        public Map<String, Object> getMetadata() {
            return metadata;
        }

        RouteDefinition definition() {
            TreeMap<String, String> texts = new TreeMap<>();
            metadata.forEach((key, value) -> texts.put(key, String.valueOf(value)));
            return new RouteDefinition(
                    id, uri, order, clauses(predicates), clauses(filters), texts);
        }
    }

    private static List<Clause> clauses(List<ClauseBean> beans) {
        return beans.stream().map(bean -> new Clause(bean.name, bean.args)).toList();
    }

    private static Binder binder(Path file) {
        // Has neither system properties nor environment variables.
        AbstractEnvironment environment = new AbstractEnvironment() {};
        environment
                .getPropertySources()
                .addFirst(
                        new MapPropertySource(
                                "test", Map.of("spring.config.location", "file:" + file)));
        ConfigurationPropertySources.attach(environment);
        ConfigDataEnvironmentPostProcessor.applyTo(environment);
        return Binder.get(environment);
    }

    private static <T> List<T> list(Binder spring, String key, Class<T> type) {
        return spring.bind(RandomRouteFile.PREFIX + "." + key, Bindable.listOf(type))
                .orElse(List.of());
    }

    @Test
    void generatedFilesBindAsInSpring() throws IOException {
        long seed = Long.getLong("mainstay.seed", 1);
        int files = Boolean.getBoolean("mainstay.long") ? 5_000 : 200;
        Random random = new Random(seed);
        List<String> differences = new ArrayList<>();
        for (int i = 0; i < files; i++) {
            RandomRouteFile file = new RandomRouteFile(random);
            Path path = Files.writeString(directory.resolve(file.name()), file.text());
            List<Object> expected = boundBySpring(path);
            List<Object> actual = boundByGateway(path);
            if (!expected.equals(actual)) {
                differences.add(
                        "%sSpring: %s%nours:   %s%n".formatted(file.text(), expected, actual));
            }
        }
        assertThat(differences.stream().sorted(Comparator.comparingInt(String::length)).limit(5))
                .as("seed %d: the shortest of %d differences", seed, differences.size())
                .isEmpty();
    }

    private static List<Object> boundBySpring(Path file) {
        Binder spring = binder(file);
        return List.of(
                list(spring, "routes", RouteBean.class).stream()
                        .map(RouteBean::definition)
                        .toList(),
                clauses(list(spring, "default-filters", ClauseBean.class)),
                list(spring, LIST_SETTING, String.class),
                spring.bind(RandomRouteFile.PREFIX + "." + SETTING, String.class).orElse(""));
    }

    private static List<Object> boundByGateway(Path file) throws IOException {
        ReadResult reading =
                RouteFileReader.read(file.toString(), Files.readAllBytes(file), Map.of());
        if (!reading.problems().isEmpty()) {
            return List.of(reading.problems());
        }
        PlanSettings settings = new PlanSettings(reading.plan().settings());
        return List.of(
                reading.plan().routes(),
                reading.plan().defaultFilters(),
                settings.texts(LIST_SETTING),
                settings.text(SETTING, ""));
    }
}
