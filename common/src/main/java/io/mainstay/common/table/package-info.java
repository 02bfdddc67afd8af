/// Declares small replicated tables, which need no state machine of their own. Start with [Table].
@NullMarked
package io.mainstay.common.table;

import org.jspecify.annotations.NullMarked;
