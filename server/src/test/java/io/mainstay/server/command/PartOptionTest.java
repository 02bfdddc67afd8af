package io.mainstay.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.cli.CliException;

import org.junit.jupiter.api.Test;

import java.util.List;

class PartOptionTest {
    @Test
    void acceptsOnlyOneOfSeveralParts() {
        assertThat(PartOption.parse("2/5")).isEqualTo(new PartOption(2, 5));
        for (String invalid :
                List.of("", "2", "0/3", "4/3", "1/1", "1/1001", "a/b", "1/99999999999")) {
            assertThatThrownBy(() -> PartOption.parse(invalid), "%s", invalid)
                    .isInstanceOf(CliException.class);
        }
    }
}
