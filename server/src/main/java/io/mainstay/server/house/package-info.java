/// What the program is made of. Start with [ServerModules].
@NullMarked
package io.mainstay.server.house;

import org.jspecify.annotations.NullMarked;
