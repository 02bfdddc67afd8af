/// Decides which nodes redirect streaming clients to which others. Start with [ClientBalancer].
@NullMarked
package io.mainstay.registry.balance;

import org.jspecify.annotations.NullMarked;
