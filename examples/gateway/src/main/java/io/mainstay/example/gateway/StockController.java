package io.mainstay.example.gateway;

import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.client.support.RestClientAdapter;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.service.invoker.HttpServiceProxyFactory;

/// Handles `GET /stock/{client}/{item}`: calls `stock` with the selected Spring HTTP client. No
/// client configures retries or timeouts; they come from the gateway's route to `stock`.
@RestController
class StockController {

    private static final String ITEM = "http://stock/items/{item}";

    private final RestTemplate template;
    private final RestClient client;
    private final WebClient reactive;
    private final Stock stock;
    private final StockByFeign feign;

    StockController(
            RestTemplate template,
            @LoadBalanced RestClient.Builder client,
            WebClient.Builder reactive,
            StockByFeign feign) {
        this.template = template;
        this.client = client.build();
        this.reactive = reactive.build();
        this.stock =
                HttpServiceProxyFactory.builderFor(RestClientAdapter.create(this.client))
                        .build()
                        .createClient(Stock.class);
        this.feign = feign;
    }

    @GetMapping("/stock/{client}/{item}")
    @Nullable String item(@PathVariable("client") String by, @PathVariable("item") long item) {
        return switch (by) {
            case "rest-template" -> template.getForObject(ITEM, String.class, item);
            case "rest-client" -> client.get().uri(ITEM, item).retrieve().body(String.class);
            case "web-client" ->
                    reactive.get().uri(ITEM, item).retrieve().bodyToMono(String.class).block();
            case "interface" -> stock.item(item);
            default -> feign.item(item);
        };
    }
}
