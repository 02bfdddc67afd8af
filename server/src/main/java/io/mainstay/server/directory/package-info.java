/// Durable marks on a data directory that tell a later start how it was created and used. Start
/// with [RestoreMarker].
@NullMarked
package io.mainstay.server.directory;

import org.jspecify.annotations.NullMarked;
