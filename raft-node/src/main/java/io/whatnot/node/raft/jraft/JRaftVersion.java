package io.whatnot.node.raft.jraft;

import com.alipay.sofa.jraft.Node;
import io.whatnot.core.wire.Relocation;
import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;

/** Tells whether the JRaft on the class path is the one whose internals {@link JRaftQueues} knows. */
final class JRaftVersion {
    static final String KNOWN = "1.4.1";

    private static final String DESCRIPTION = "/META-INF/maven/com.alipay.sofa/jraft-core/pom.properties";

    private JRaftVersion() {}

    /** Also true if a repackaged JRaft does not say its version. Then only the names of its fields are checked. */
    static boolean isKnown() {
        if (Relocation.isActive()) {
            return true; // a description would be that of the application's own JRaft
        }
        try (InputStream description = Node.class.getResourceAsStream(DESCRIPTION)) {
            Properties properties = new Properties();
            if (description != null) {
                properties.load(description);
            }
            return properties.getProperty("version", KNOWN).equals(KNOWN);
        } catch (IOException e) {
            return false;
        }
    }
}
