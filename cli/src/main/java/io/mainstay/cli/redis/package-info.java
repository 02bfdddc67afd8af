/// `mainstay redis`. The import starts at [ImportRedisCommand]; its strings hold one byte per
/// character.
@NullMarked
package io.mainstay.cli.redis;

import org.jspecify.annotations.NullMarked;
