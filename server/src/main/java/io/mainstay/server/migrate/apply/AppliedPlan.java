package io.mainstay.server.migrate.apply;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.table.Table;

import java.util.List;

/// A plan that a node of this cluster has applied at its start.
///
/// @param name the plan's digest
/// @param networks those from which it has admitted clients without credentials
@Encoded
public record AppliedPlan(String name, List<String> networks) implements Table.Row {
    public static final Table<AppliedPlan> TABLE =
            Table.of(2, "applied plan", new AppliedPlan("0a", List.of("10.0.0.0/8")));
}
