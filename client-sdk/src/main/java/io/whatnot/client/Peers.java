package io.whatnot.client;

import io.whatnot.core.platform.Platform;

/** How the instances of a service find each other. Implement it for a platform that is not built in. */
public interface Peers extends Platform {}
