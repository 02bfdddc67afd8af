/// The commands of the key-value stores, as they are stored in the log.
@NullMarked
package io.mainstay.kv.command;

import org.jspecify.annotations.NullMarked;
