package io.mainstay.example.amqp;

import org.springframework.amqp.support.converter.Jackson2JsonMessageConverter;
import org.springframework.amqp.support.converter.MessageConverter;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/// Converts message bodies to and from JSON with Jackson 2, for the older Spring AMQP version. The
/// converter class differs between Jackson's major versions.
@Configuration
class JsonMessagesOfOlderLine {
    @Bean
    MessageConverter json() {
        return new Jackson2JsonMessageConverter("io.mainstay.example.amqp");
    }
}
