/// The clients of identity providers: an OpenID provider and an LDAP directory. They only report what the
/// provider says about a user; the domain `access` decides what follows. Start with [IdentityProviderStarter].
@NullMarked
package io.mainstay.server.identity;

import org.jspecify.annotations.NullMarked;
