/// The identity of a data directory: its node, its cluster, its format and its replicas. See
/// [NodeIdentity].
@NullMarked
package io.mainstay.kernel.directory;

import org.jspecify.annotations.NullMarked;
