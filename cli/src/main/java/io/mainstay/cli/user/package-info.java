/// The `mainstay user ...` commands, one class each. Start with [io.mainstay.cli.user.UserCli].
@NullMarked
package io.mainstay.cli.user;

import org.jspecify.annotations.NullMarked;
