package io.mainstay.rocketmq.admin;

import io.mainstay.rocketmq.api.BrokerException;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// A page of a listing that goes through a topic queue by queue.
///
/// @param next `null` on the last page
public record MessagePage(List<MessagePreview> messages, @Nullable Cursor next) {

    public record Cursor(int queue, long offset) {

        /// @param text empty for the first page
        public static Cursor parse(String text) {
            if (text.isEmpty()) {
                return new Cursor(0, 0);
            }
            if (!text.matches("\\d{1,9}-\\d{1,18}")) {
                throw BrokerException.invalid("The cursor is invalid");
            }
            String[] parts = text.split("-", 2);
            return new Cursor(Integer.parseInt(parts[0]), Long.parseLong(parts[1]));
        }

        long startIn(int laterQueue) {
            return laterQueue == queue ? offset : 0;
        }

        @Override
        public String toString() {
            return queue + "-" + offset;
        }
    }
}
