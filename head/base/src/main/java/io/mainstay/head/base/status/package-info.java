/// The records that [io.mainstay.head.base.NodeStatus] and [io.mainstay.head.base.ClusterAdmin]
/// return. The admin API sends them unchanged, so their component names are public JSON fields.
/// `openapi.yaml` in `head/http` describes each field.
@NullMarked
package io.mainstay.head.base.status;

import org.jspecify.annotations.NullMarked;
