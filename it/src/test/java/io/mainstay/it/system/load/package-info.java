/// The clients of the system test. Start with [LoadCatalog].
@NullMarked
package io.mainstay.it.system.load;

import org.jspecify.annotations.NullMarked;
