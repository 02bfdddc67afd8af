/// XA branches: queue transactions that an outside transaction manager decides.
@NullMarked
package io.mainstay.messaging.xa;

import org.jspecify.annotations.NullMarked;
