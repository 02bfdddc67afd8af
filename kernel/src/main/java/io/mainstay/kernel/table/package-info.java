/// Stores the rows of all declared tables in `meta`. Start with [TablesMachine].
@NullMarked
package io.mainstay.kernel.table;

import org.jspecify.annotations.NullMarked;
