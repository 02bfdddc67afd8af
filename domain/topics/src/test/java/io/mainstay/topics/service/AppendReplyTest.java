package io.mainstay.topics.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.Result;
import io.mainstay.topics.api.AppendError;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.InvalidRecords;
import io.mainstay.topics.api.InvalidRecords.RecordError;

import org.junit.jupiter.api.Test;

import java.util.List;

class AppendReplyTest {
    @Test
    void everyResultReachesAnotherNodeUnchanged() {
        List<Result<AppendedBatch>> results =
                List.of(
                        new Result.Applied<>(new AppendedBatch.Stored(7, 2)),
                        new Result.Applied<>(new AppendedBatch.Duplicate(7, 2)),
                        new Result.Rejected<>(AppendError.NOT_LEADER, "moved"),
                        new Result.Rejected<>(AppendError.DISK_FULL, "full"),
                        new Result.Rejected<>(
                                new InvalidRecords(
                                        AppendError.INVALID_TIMESTAMP,
                                        List.of(new RecordError(3, "too old"))),
                                "invalid"),
                        new Result.Unknown<>("timeout"));

        for (Result<AppendedBatch> result : results) {
            assertThat(AppendReply.RESULT_CODEC.decode(AppendReply.RESULT_CODEC.encode(result)))
                    .isEqualTo(result);
        }
    }
}
