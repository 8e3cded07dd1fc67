package shop;

import io.whatnot.spring.Current;
import io.whatnot.spring.RunOnce;
import io.whatnot.spring.WithLease;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Calls the class of the README, which scripts/checks/release puts beside it, with these imports. */
@SpringBootApplication
@EnableCaching
@EnableScheduling
@RestController
public class Application {
    @Autowired
    Shop shop;

    public static void main(String[] arguments) {
        SpringApplication.run(Application.class, arguments);
    }

    @GetMapping("/sell")
    void sell() {
        shop.sell(1);
    }

    @GetMapping("/price")
    int price() {
        return shop.price(1);
    }

    @GetMapping("/set-price")
    void setPrice(@RequestParam int to) {
        shop.setPrice(1, to);
    }
}
