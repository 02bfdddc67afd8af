/// The parts that every admin API route is built from: [AdminRoute], [AdminRequest], permissions,
/// request bodies and paging. Depends on no package that declares routes.
@NullMarked
package io.mainstay.head.http.router;

import org.jspecify.annotations.NullMarked;
