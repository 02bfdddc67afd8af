package io.mainstay.common;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NamespaceNameTest {

    @ParameterizedTest
    @ValueSource(strings = {"default", "team-a", "A", "9", "a.b_c-D", "x..y"})
    void simpleNamesAreValid(String name) {
        assertThat(NamespaceName.isValid(name)).isTrue();
        assertThat(NamespaceName.isValid(name.repeat(64).substring(0, 64))).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "", " ", ".", "..", "-a", "_a", "a b", "a/b", "a\n", "ä", "a%2Fb", "a\u0000"
            })
    void otherNamesAreInvalid(String name) {
        assertThat(NamespaceName.isValid(name)).isFalse();
        assertThat(NamespaceName.isValid("a".repeat(65) + name)).isFalse();
    }
}
