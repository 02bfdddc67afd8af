/// The list of domains and heads that make up the server. Start with [ServerModules].
@NullMarked
package io.mainstay.server.house;

import org.jspecify.annotations.NullMarked;
