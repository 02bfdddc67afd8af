/// Confines topics, groups, transactional ids and ACLs to namespaces.
///
/// The rest of the domain stores [qualified names][io.mainstay.common.QualifiedName]. Heads get only
/// a [TopicNamespace], whose services take and return plain names and reach nothing outside their
/// namespace. A request handler therefore has no namespace to forget. Start with [TopicNamespaces].
@NullMarked
package io.mainstay.topics.namespace;

import org.jspecify.annotations.NullMarked;
