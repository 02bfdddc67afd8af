/// The admin API of configuration documents. Start with [DocumentRoutes].
///
/// Contents, their MD5s, diffs and syntax errors go only to callers that may read secrets, and never
/// to the audit log.
@NullMarked
package io.mainstay.head.http.documents;

import org.jspecify.annotations.NullMarked;
