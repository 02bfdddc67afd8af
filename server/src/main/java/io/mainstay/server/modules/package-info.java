/// The list of domains and heads that make up the server. Start with [ServerModules].
@NullMarked
package io.mainstay.server.modules;

import org.jspecify.annotations.NullMarked;
