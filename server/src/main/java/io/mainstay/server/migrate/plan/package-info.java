/// The plan that `mainstay migrate` derives from a project, and its file. Start at `MigrationPlan`.
@NullMarked
package io.mainstay.server.migrate.plan;

import org.jspecify.annotations.NullMarked;
