package io.mainstay.configuration.state;

import io.mainstay.common.NamespaceName;
import io.mainstay.configuration.api.DocumentAuthor;
import io.mainstay.configuration.api.DocumentContent;
import io.mainstay.configuration.api.DocumentDraft;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentMetadata;
import io.mainstay.configuration.api.Documents;
import io.mainstay.configuration.api.GrayRule;
import io.mainstay.configuration.api.NamespaceTitle;
import io.mainstay.configuration.api.Precondition;
import io.mainstay.configuration.command.DocumentCommand;
import io.mainstay.configuration.command.DocumentCommand.EndGray;
import io.mainstay.configuration.command.DocumentCommand.PromoteGray;
import io.mainstay.configuration.command.DocumentCommand.Publish;
import io.mainstay.configuration.command.DocumentCommand.PutTitle;
import io.mainstay.configuration.command.DocumentCommand.Remove;
import io.mainstay.configuration.command.DocumentCommand.RemoveNamespace;
import io.mainstay.configuration.command.DocumentCommand.Rollback;
import io.mainstay.configuration.command.StorageBounds;

import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/// Generates commands on so few keys and contents, and with such small bounds, that they conflict,
/// repeat, evict and exceed limits.
public final class RandomDocumentCommands {
    public static final DocumentAuthor AUTHOR = new DocumentAuthor("ann", "10.0.0.9");
    public static final StorageBounds BOUNDS = new StorageBounds(9_000, 8_000, 4, Map.of("n1", 2L));

    private RandomDocumentCommands() {}

    public static DocumentKey key(int number) {
        return new DocumentKey("n" + number % 2, "g", "d" + number);
    }

    /// @param revision about the latest revision
    public static DocumentCommand next(RandomGenerator random, long revision) {
        int number = random.nextInt(6);
        DocumentKey key = key(number);
        return switch (random.nextInt(14)) {
            case 0, 1 -> new Remove(key, precondition(random), AUTHOR, BOUNDS);
            case 2 ->
                    new Rollback(
                            key,
                            revision - random.nextInt(10),
                            precondition(random),
                            AUTHOR,
                            BOUNDS);
            case 3 -> new EndGray(key, rule(random).name(), AUTHOR, BOUNDS, 0);
            case 4 ->
                    new PromoteGray(key, rule(random).name(), precondition(random), AUTHOR, BOUNDS);
            case 5 ->
                    random.nextBoolean()
                            ? new PutTitle(new NamespaceTitle(key.namespace(), key.name(), ""))
                            : new RemoveNamespace(key.namespace());
            case 7 ->
                    switch (random.nextInt(3)) {
                        case 0 -> new DocumentCommand.RecordNacosAliasUse();
                        case 1 ->
                                new DocumentCommand.SeparateNacosDefault(
                                        "title", "", random.nextBoolean());
                        default -> new RemoveNamespace(NamespaceName.NACOS_DEFAULT);
                    };
            case 6 ->
                    new Publish(
                            List.of(draft(key, random), draft(key((number + 2) % 6), random)),
                            random.nextBoolean(),
                            AUTHOR,
                            BOUNDS);
            case 8 ->
                    new DocumentCommand.Replace(
                            List.of(draft(key, random)),
                            List.of(
                                    new Documents.Removal(
                                            key((number + 2) % 6), precondition(random))),
                            AUTHOR,
                            BOUNDS);
            default -> new Publish(List.of(draft(key, random)), false, AUTHOR, BOUNDS);
        };
    }

    private static DocumentDraft draft(DocumentKey key, RandomGenerator random) {
        return new DocumentDraft(
                key,
                content(random),
                DocumentMetadata.ofType(random.nextBoolean() ? "" : "yaml"),
                random.nextBoolean(),
                random.nextInt(3) == 0 ? rule(random) : null,
                precondition(random));
    }

    private static DocumentContent content(RandomGenerator random) {
        return DocumentContent.of("secret".repeat(1 + 50 * random.nextInt(4)));
    }

    private static GrayRule rule(RandomGenerator random) {
        return random.nextBoolean()
                ? GrayRule.tag("blue")
                : GrayRule.beta(List.of("10.0.0." + random.nextInt(3)));
    }

    private static Precondition precondition(RandomGenerator random) {
        return switch (random.nextInt(6)) {
            case 0 -> Precondition.ABSENT;
            case 1 -> new Precondition.Md5OrAbsent(content(random).md5());
            default -> Precondition.NONE;
        };
    }
}
