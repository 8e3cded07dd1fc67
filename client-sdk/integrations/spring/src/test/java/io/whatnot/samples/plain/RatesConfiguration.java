package io.whatnot.samples.plain;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.spring.EnableCoherentCaching;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration
@EnableCoherentCaching
public class RatesConfiguration {
    @Bean
    public NamespaceManager whatnot(@Value("${whatnot.endpoints}") String endpoints) {
        return NamespaceManager.connect(endpoints);
    }

    @Bean
    public Namespace shop(NamespaceManager whatnot) {
        return whatnot.namespace("shop");
    }
}
