package io.mainstay.common;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;

class QualifiedNameTest {

    @Test
    void storedFormatIsStable() {
        assertThat(QualifiedName.of("default", "orders")).isEqualTo("orders");
        assertThat(QualifiedName.of("team-a", "orders")).isEqualTo("\1team-a\1orders");
    }

    @Test
    void storedNameBelongsToExactlyOneNamespace() {
        List<String> namespaces = List.of("default", "team", "team-a", "team-b");
        for (String namespace : namespaces) {
            for (String name : List.of("", "orders", "-a\1orders")) {
                String stored = QualifiedName.of(namespace, name);
                assertThat(QualifiedName.namespaceOf(stored)).isEqualTo(namespace);
                assertThat(QualifiedName.nameOf(stored)).isEqualTo(name);
                assertThat(QualifiedName.isReserved(stored)).isEqualTo(!stored.equals(name));
                assertThat(namespaces)
                        .filteredOn(other -> QualifiedName.isIn(other, stored))
                        .containsExactly(namespace);
            }
        }
    }
}
