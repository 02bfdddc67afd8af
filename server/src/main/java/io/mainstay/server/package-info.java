/// The root command of the `mainstay` program. Start with [io.mainstay.server.Main].
@NullMarked
package io.mainstay.server;

import org.jspecify.annotations.NullMarked;
