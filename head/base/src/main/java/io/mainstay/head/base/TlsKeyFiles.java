package io.mainstay.head.base;

import java.nio.file.Path;

/// The files that a port needs for TLS. Both are valid, and the key matches the certificate.
///
/// @param certificate PEM file with the certificate chain
/// @param key PEM file with the private key (PKCS #8, PKCS #1 or SEC 1)
public record TlsKeyFiles(Path certificate, Path key) {}
