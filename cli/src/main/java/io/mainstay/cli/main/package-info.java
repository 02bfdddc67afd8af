/// The entry point that assembles the commands of all other packages, see [AdminCliMain].
@NullMarked
package io.mainstay.cli.main;

import org.jspecify.annotations.NullMarked;
