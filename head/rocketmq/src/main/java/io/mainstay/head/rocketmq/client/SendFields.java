package io.mainstay.head.rocketmq.client;

/// The names of a send request's fields, in one of their two spellings.
record SendFields(
        String group,
        String topic,
        String defaultQueues,
        String queue,
        String systemFlags,
        String bornMs,
        String flag,
        String properties,
        String retries,
        String maxRetries,
        String isBatch) {
    static final SendFields LONG =
            new SendFields(
                    "producerGroup",
                    "topic",
                    "defaultTopicQueueNums",
                    "queueId",
                    "sysFlag",
                    "bornTimestamp",
                    "flag",
                    "properties",
                    "reconsumeTimes",
                    "maxReconsumeTimes",
                    "batch");
    static final SendFields SHORT =
            new SendFields("a", "b", "d", "e", "f", "g", "h", "i", "j", "l", "m");
}
