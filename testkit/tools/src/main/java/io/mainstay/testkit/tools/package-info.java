/// Finds the external tools that tests run, from the list in `scripts/test-tools`.
///
/// A test gets a tool's path only by declaring the tool. Start with [TestTools].
@NullMarked
package io.mainstay.testkit.tools;

import org.jspecify.annotations.NullMarked;
