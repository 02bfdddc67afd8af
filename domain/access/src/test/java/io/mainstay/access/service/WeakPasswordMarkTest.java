package io.mainstay.access.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.access.api.ScramSecret;

import org.junit.jupiter.api.Test;

import java.util.List;

class WeakPasswordMarkTest {
    @Test
    void markSurvivesScramSecretsAndIsNotExported() {
        String hash = PasswordHasher.hash("nacos");
        byte[] key = {1};
        List<ScramSecret> secrets = List.of(new ScramSecret("SCRAM-SHA-256", 4_096, key, key, key));
        String stored = StoredScramSecrets.append(hash + PasswordHasher.WEAK_MARK, secrets);

        assertThat(PasswordHasher.isMarkedWeak(stored)).isTrue();
        assertThat(PasswordHasher.matches("nacos", stored)).isTrue();
        assertThat(StoredScramSecrets.parse(stored)).isEqualTo(secrets);
        assertThat(PasswordHasher.toExported(stored)).isEqualTo(PasswordHasher.toExported(hash));
    }
}
