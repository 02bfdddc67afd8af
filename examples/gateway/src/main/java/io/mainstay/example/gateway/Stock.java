package io.mainstay.example.gateway;

import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.service.annotation.GetExchange;

/// A Spring interface client for the service `stock`.
interface Stock {

    @GetExchange("http://stock/items/{item}")
    String item(@PathVariable("item") long item);
}
