/// The API that Apollo's clients use. An application is a group, and an Apollo namespace is a
/// document. Start at `ApolloCalls`.
@NullMarked
package io.mainstay.head.config.apollo;

import org.jspecify.annotations.NullMarked;
