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
    NamespaceManager whatnot(@Value("${whatnot.endpoints:}") String endpoints) {
        return endpoints.isEmpty() ? NamespaceManager.local() : NamespaceManager.connect(endpoints);
    }

    @Bean
    Namespace shop(NamespaceManager whatnot) {
        return whatnot.namespace("shop");
    }
}
