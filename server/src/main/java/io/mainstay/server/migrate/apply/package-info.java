/// Applies a migration plan through the admin API, for `migrate --apply` and at the start of a node.
/// Every step can be repeated. Start at `PlanApplier`.
@NullMarked
package io.mainstay.server.migrate.apply;

import org.jspecify.annotations.NullMarked;
