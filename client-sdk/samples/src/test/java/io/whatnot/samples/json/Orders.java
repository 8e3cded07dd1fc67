package io.whatnot.samples.json;

import io.whatnot.client.Codec;
import io.whatnot.client.Namespace;
import java.util.Optional;
import tools.jackson.databind.json.JsonMapper;

/** Orders as JSON, by Jackson. */
public record Orders(Namespace shop) {
    /** What a customer has ordered. */
    public record Order(String customer, int articles) {}

    private static final JsonMapper MAPPER = new JsonMapper();
    private static final Codec<Order> CODEC =
            Codec.json(MAPPER::writeValueAsBytes, bytes -> MAPPER.readValue(bytes, Order.class));

    public void save(String number, Order order) throws InterruptedException {
        shop.put("/orders/" + number, CODEC.encode(order));
    }

    public Optional<Order> find(String number) throws InterruptedException {
        return shop.get("/orders/" + number).map(CODEC::decode);
    }
}
