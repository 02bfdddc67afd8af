/// Tests all protocols at once on one cluster under faults. Start with [SystemTest].
@NullMarked
package io.mainstay.it.system;

import org.jspecify.annotations.NullMarked;
