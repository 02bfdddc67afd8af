/// Checks that a node forgets what is deleted. Start with [DeletedResourcesTest].
package io.mainstay.it.leak;
