package io.mainstay.example.amqp;

import org.springframework.amqp.support.converter.JacksonJsonMessageConverter;
import org.springframework.amqp.support.converter.MessageConverter;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/// Converts message bodies to and from JSON.
@Configuration
class JsonMessages {
    @Bean
    MessageConverter json() {
        return new JacksonJsonMessageConverter("io.mainstay.example.amqp");
    }
}
