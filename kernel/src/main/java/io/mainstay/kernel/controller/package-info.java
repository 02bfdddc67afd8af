/// Spreads the data groups over the nodes. The leader of `meta` plans and records the intent, each
/// node creates and deletes its replicas, and each group's leader changes its voters.
///
/// Every step is derived from `meta` and the group's own log, so any party may crash at any time. A
/// replica is deleted only after `meta` records that the group's voters exclude it. Start with
/// [PlacementService].
@NullMarked
package io.mainstay.kernel.controller;

import org.jspecify.annotations.NullMarked;
