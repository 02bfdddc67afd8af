/// Checks histories of writes and reads, without I/O. Start with [DeliveryHistory].
@NullMarked
package io.mainstay.it.system.check;

import org.jspecify.annotations.NullMarked;
