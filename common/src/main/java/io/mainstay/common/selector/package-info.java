/// Message selectors: SQL-92 conditions over a message's properties. Start at `Selector`.
@NullMarked
package io.mainstay.common.selector;

import org.jspecify.annotations.NullMarked;
