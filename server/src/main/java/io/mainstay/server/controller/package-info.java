/// The cluster controller: replica moves, leader balancing, node replacement and removal, and
/// upgrades. Planners work on a status snapshot; reconcilers carry the plans out. Start with
/// [ClusterAdminService].
@NullMarked
package io.mainstay.server.controller;

import org.jspecify.annotations.NullMarked;
