/// Runs a node for an application's JUnit tests, in a JVM of its own. Start with [WithMainstay].
@NullMarked
package io.mainstay.junit;

import org.jspecify.annotations.NullMarked;
