package io.mainstay.head.dtm;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.transactions.api.CallResult.Kind;
import io.vertx.core.buffer.Buffer;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BranchResponseBodyTest {

    @ParameterizedTest
    @CsvSource({"FAILURE,FAILURE", "ONGOING,ONGOING", "FAILUR_,SUCCESS"})
    void resultKeywordsAreFoundAnywhereAndAcrossChunks(String word, Kind expected) {
        for (int chunkBytes : new int[] {1, 3, 4_096, 65_536, 100_000}) {
            for (int offset : new int[] {0, 65_533, 65_536, 200_000}) {
                Buffer whole = Buffer.buffer("x".repeat(offset) + word + "yy");
                BranchResponseBody body = new BranchResponseBody();
                for (int at = 0; at < whole.length(); at += chunkBytes) {
                    body.append(whole.slice(at, Math.min(whole.length(), at + chunkBytes)));
                }
                assertThat(HttpResultClassifier.classify(200, body).kind()).isEqualTo(expected);
                assertThat(HttpResultClassifier.classify(200, body).problem().contains(word))
                        .isEqualTo(expected != Kind.SUCCESS);
                assertThat(body.text().length()).isLessThanOrEqualTo(65_536);
            }
        }
    }
}
