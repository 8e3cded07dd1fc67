package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;

/** Where the messages of topics are. A message is a put with a ttl. */
@Internal
public final class TopicPaths {
    private static final SubPath MESSAGE = SubPath.of("topic-message");

    private TopicPaths() {}

    public static AbsolutePath messageOf(AbsolutePath topic) {
        return topic.resolve(MESSAGE);
    }

    /** Whether an element at this path with this ttl is a message. */
    public static boolean isMessage(AbsolutePath path, long ttlMillis) {
        return ttlMillis != 0 && !path.isRoot() && path.name().equals(MESSAGE.toString());
    }
}
