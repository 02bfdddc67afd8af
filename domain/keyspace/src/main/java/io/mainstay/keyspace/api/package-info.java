/// The keyspace that the Redis protocol serves. Start at [io.mainstay.keyspace.api.KeyspaceService].
@NullMarked
package io.mainstay.keyspace.api;

import org.jspecify.annotations.NullMarked;
