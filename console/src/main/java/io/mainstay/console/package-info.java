/// The web console. Its sources are in `web`, and npm builds them into the resources under
/// [ConsolePage#ROOT]. The result is committed, so the Java build needs no npm. The console uses
/// only the admin API.
@NullMarked
package io.mainstay.console;

import org.jspecify.annotations.NullMarked;
