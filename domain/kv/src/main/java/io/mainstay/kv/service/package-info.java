/// Writes, reads, watches and lease expiry on one node. Start at [io.mainstay.kv.service.KvService].
@NullMarked
package io.mainstay.kv.service;

import org.jspecify.annotations.NullMarked;
