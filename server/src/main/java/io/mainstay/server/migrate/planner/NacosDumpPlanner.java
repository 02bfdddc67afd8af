package io.mainstay.server.migrate.planner;

import io.mainstay.cli.QuantityFormatter;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentMetadata;
import io.mainstay.server.migrate.plan.MigrationPlan.PlannedDocument;
import io.mainstay.server.migrate.plan.MigrationPlan.PlannedNamespace;
import io.mainstay.server.migrate.project.MigrationReport.Section;
import io.mainstay.server.migrate.project.NacosDump;
import io.mainstay.server.migrate.project.ProjectFiles;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/// Plans the documents and namespaces of the Nacos dumps in a project.
final class NacosDumpPlanner {
    private NacosDumpPlanner() {}

    static void plan(PlanDraft draft) {
        for (Path file : draft.files.named(".*\\.sql(\\.gz)?")) {
            if (file.toFile().length() > NacosDump.MAX_BYTES
                    || ProjectFiles.lowerName(file).endsWith(".gz")) {
                draft.report.add(
                        Section.NOT_MOVED,
                        "SQL files that are compressed or larger than "
                                + QuantityFormatter.bytes(NacosDump.MAX_BYTES),
                        draft.files.name(file));
            } else if (NacosDump.read(draft.files, file) instanceof NacosDump dump) {
                plan(draft, dump, draft.files.name(file));
            }
        }
    }

    private static void plan(PlanDraft draft, NacosDump dump, String source) {
        draft.replaced.add(Middleware.NACOS);
        for (Map<String, String> row : dump.namespaces()) {
            String name = NacosReferences.namespace(row.getOrDefault("tenant_id", ""));
            draft.addNamespace(name);
            draft.namespaces.replace(
                    name,
                    new PlannedNamespace(
                            name,
                            row.getOrDefault("tenant_name", name),
                            row.getOrDefault("tenant_desc", "")));
        }
        // Nacos 3 reads the id 'public', and keeps copies with the empty id for older releases.
        Map<DocumentKey, PlannedDocument> current = new HashMap<>();
        dump.documents().stream()
                .filter(row -> "public".equals(row.get("tenant_id")))
                .map(NacosDumpPlanner::toDocument)
                .forEach(document -> current.put(document.key(), document));
        for (Map<String, String> row : dump.documents()) {
            PlannedDocument document = toDocument(row);
            PlannedDocument newer =
                    "public".equals(row.get("tenant_id")) ? null : current.get(document.key());
            if (newer == null) {
                draft.addDocument(document, source);
            } else if (!newer.content().equals(document.content())) {
                draft.report.add(
                        Section.NOT_MOVED,
                        "Rows of "
                                + source
                                + " with an empty tenant_id that differ from those of 'public'",
                        document.key().name());
            }
            for (String column : List.of("c_use", "effect", "c_schema")) {
                if (!row.getOrDefault(column, "").matches("|null")) {
                    draft.report.add(
                            Section.NOT_MOVED, "Columns of config_info in " + source, column);
                }
            }
        }
        for (String table : dump.otherTables()) {
            if (table.equals("permissions")) {
                draft.report.addRisk(
                        "The permissions of Nacos's users in %s do not move, and each planned user reaches all namespaces. Limit them with 'mainstay user namespaces'"
                                .formatted(source),
                        "nacos-permissions");
            } else {
                draft.report.add(Section.NOT_MOVED, "Tables of " + source, table);
            }
        }
    }

    private static PlannedDocument toDocument(Map<String, String> row) {
        UnaryOperator<String> column = name -> row.getOrDefault(name, "");
        return new PlannedDocument(
                new DocumentKey(
                        NacosReferences.namespace(column.apply("tenant_id")),
                        column.apply("group_id"),
                        column.apply("data_id")),
                new DocumentMetadata(
                        column.apply("type"),
                        column.apply("c_desc"),
                        column.apply("app_name"),
                        "",
                        column.apply("encrypted_data_key")),
                column.apply("content"));
    }
}
