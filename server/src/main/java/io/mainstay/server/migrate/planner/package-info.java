/// Derives a migration plan and its report from the files of a project. A server's setting is either
/// in the plan or named in the report. Start at `MigrationPlanner`.
@NullMarked
package io.mainstay.server.migrate.planner;

import org.jspecify.annotations.NullMarked;
