package io.whatnot.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * The instances in a directory.
 *
 * @param directory A directory in which the instances on one machine find each other, such as .whatnot.
 */
@ConfigurationProperties("whatnot.peers")
record DirectoryProperties(@Nullable String directory) {
    DirectoryProperties {
        directory = ElasticProperties.clean(directory);
    }
}
