package io.mainstay.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Checks that code which deletes a queue or truncates a log names a `DiscardReason`, unless it acts on
/// a client's request.
class DiscardSitesTest {

    private static final Pattern DELETION =
            Pattern.compile(
                    "new (TopologyChange\\.)?DeleteQueue\\(|new (QueueCommand\\.)?Truncate\\(|PartitionCommandCodec\\.truncate\\(|(dispatcher|groups|router)(\\.|::)deleteQueue");

    /// Codecs, handlers of requests, and classes that only pass a deletion on.
    private static final List<String> WITHOUT_A_DECISION =
            List.of(
                    "JmsQueueProvisioner.java",
                    "PartitionCommandCodec.java",
                    "QueueCommandCodec.java",
                    "QueueGroupRouter.java",
                    "RoutingQueueSession.java",
                    "TopicStoreService.java");

    @Test
    void everyAutomaticDeletionHasAReason() throws IOException {
        List<String> withoutReason = new ArrayList<>();
        for (Path file : MainSources.all()) {
            String source = Files.readString(file);
            if (DELETION.matcher(source).find() && !source.contains("DiscardReason")) {
                withoutReason.add(file.getFileName().toString());
            }
        }
        assertThat(withoutReason).containsExactlyInAnyOrderElementsOf(WITHOUT_A_DECISION);
    }
}
