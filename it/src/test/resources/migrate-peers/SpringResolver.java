import org.springframework.boot.Banner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.DefaultResourceLoader;

import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Starts Spring Boot on each generated project, and writes its profiles and the values of its keys to
/// `resolved.txt` there.
public class SpringResolver {
    static class Empty {}

    public static void main(String[] projects) throws Exception {
        for (String project : projects) {
            resolve(Path.of(project));
        }
    }

    static void resolve(Path project) throws Exception {
        Map<String, Object> variables = new HashMap<>();
        for (String line : Files.readAllLines(project.resolve("variables.txt"))) {
            variables.put(line.split("=", 2)[0], line.split("=", 2)[1]);
        }
        StandardEnvironment environment = new StandardEnvironment();
        String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        environment
                .getPropertySources()
                .replace(name, new SystemEnvironmentPropertySource(name, variables));
        List<String> arguments = new ArrayList<>();
        List<String> properties = new ArrayList<>();
        for (String word : Files.readAllLines(project.resolve("command.txt"))) {
            if (word.startsWith("-D")) {
                String[] pair = word.substring(2).split("=", 2);
                System.setProperty(pair[0], pair[1]);
                properties.add(pair[0]);
            } else {
                arguments.add(word);
            }
        }
        URL[] resources = {project.resolve("app/src/main/resources").toUri().toURL()};
        try (var loader = new URLClassLoader(resources, SpringResolver.class.getClassLoader())) {
            var application = new SpringApplication(new DefaultResourceLoader(loader), Empty.class);
            application.setEnvironment(environment);
            application.setWebApplicationType(WebApplicationType.NONE);
            application.setBannerMode(Banner.Mode.OFF);
            application.setLogStartupInfo(false);
            application.run(arguments.toArray(String[]::new)).close();
            List<String> lines = new ArrayList<>();
            for (String key : Files.readAllLines(project.resolve("keys.txt"))) {
                lines.add(key + "=" + Binder.get(environment).bind(key, String.class).orElse(""));
            }
            String[] active = environment.getActiveProfiles();
            lines.add(
                    String.join(
                            ",", active.length > 0 ? active : environment.getDefaultProfiles()));
            Files.write(project.resolve("resolved.txt"), lines);
        }
        properties.forEach(System::clearProperty);
    }
}
