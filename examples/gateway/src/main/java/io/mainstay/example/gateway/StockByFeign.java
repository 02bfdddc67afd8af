package io.mainstay.example.gateway;

import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;

/// A Feign client for the service `stock`.
@FeignClient("stock")
interface StockByFeign {

    @GetMapping("/items/{item}")
    String item(@PathVariable("item") long item);
}
