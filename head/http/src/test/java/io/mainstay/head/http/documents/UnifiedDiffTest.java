package io.mainstay.head.http.documents;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;

class UnifiedDiffTest {

    @Test
    void distantChangesGetTheirOwnHunks() {
        String middle = "x\n".repeat(50_000);
        assertThat(UnifiedDiff.between("a\r\n" + middle + "z\n", "a\nb\n" + middle + "z"))
                .containsExactly(
                        "@@ -1,4 +1,5 @@",
                        "-a\r",
                        "+a",
                        "+b",
                        " x",
                        " x",
                        " x",
                        "@@ -49999,4 +50000,4 @@",
                        " x",
                        " x",
                        " x",
                        "-z",
                        "+z",
                        "\\ No newline at end of file");
    }

    @Test
    void applyingTheDiffGivesTheNewText() {
        Random random = new Random(1);
        for (int round = 0; round < 2_000; round++) {
            int maxLines = round < 5 ? 5_000 : 30;
            List<String> before =
                    random.ints(random.nextInt(maxLines), 0, 8)
                            .mapToObj(i -> i / 7 + "\n")
                            .toList();
            String after =
                    random.ints(random.nextInt(maxLines), 0, 8)
                            .mapToObj(i -> i / 7 + "\n")
                            .collect(Collectors.joining());
            List<String> patched = new ArrayList<>(before);
            int at = 0;
            for (String line : UnifiedDiff.between(String.join("", before), after)) {
                String text = line.substring(1) + "\n";
                switch (line.charAt(0)) {
                    case '@' ->
                            at =
                                    Math.max(
                                            0,
                                            Integer.parseInt(line.replaceAll(".*\\+(\\d+).*", "$1"))
                                                    - 1);
                    case '+' -> patched.add(at++, text);
                    case '-' -> assertThat(patched.remove(at)).isEqualTo(text);
                    default -> assertThat(patched.get(at++)).isEqualTo(text);
                }
            }
            assertThat(String.join("", patched)).isEqualTo(after);
        }
    }
}
