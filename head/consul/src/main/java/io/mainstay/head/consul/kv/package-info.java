/// The key-value, transaction and session endpoints. A session is a lease of the namespace's store.
@NullMarked
package io.mainstay.head.consul.kv;

import org.jspecify.annotations.NullMarked;
