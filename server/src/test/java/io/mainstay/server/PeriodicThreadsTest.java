package io.mainstay.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// Keeps periodic work on the timer service, unless the manual gives a reason for a thread.
class PeriodicThreadsTest {
    private static final Pattern STARTED = Pattern.compile("\\.every\\(\\s*\"([a-z-]+)\"");
    private static final Pattern LISTED = Pattern.compile("`([a-z]+-[a-z-]+)\\*?`");

    @Test
    void theManualListsExactlyThePeriodicThreads() throws IOException {
        Set<String> started = new TreeSet<>();
        for (Path file : MainSources.all()) {
            started.addAll(namesIn(Files.readString(file), STARTED));
        }
        String page = Files.readString(Path.of("../docs/internals/threads.md"));

        assertThat(started)
                .as("Use TimerService, or add the thread and its reason to threads.md")
                .containsExactlyElementsOf(
                        namesIn(page.substring(page.indexOf("## Periodic tasks")), LISTED));
    }

    private static Set<String> namesIn(String text, Pattern pattern) {
        return new TreeSet<>(pattern.matcher(text).results().map(name -> name.group(1)).toList());
    }
}
