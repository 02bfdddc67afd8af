/// `mainstay access …`: controls which listeners require authentication. Start with [AccessCli].
@NullMarked
package io.mainstay.cli.access;

import org.jspecify.annotations.NullMarked;
