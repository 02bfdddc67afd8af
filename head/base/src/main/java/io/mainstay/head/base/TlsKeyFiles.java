package io.mainstay.head.base;

import java.nio.file.Path;

/// What a port needs to speak TLS; both files can be used and belong together.
///
/// @param certificate PEM file with the certificate chain
/// @param key PEM file with the private key (PKCS #8)
public record TlsKeyFiles(Path certificate, Path key) {}
