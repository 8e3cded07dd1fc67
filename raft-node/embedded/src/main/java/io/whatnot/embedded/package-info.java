/**
 * This module has no code. It brings the SDK and a node to an application, without the libraries for a log on disk,
 * gossip and the HTTP port. See {@link io.whatnot.client.NamespaceManager#elastic}.
 */
@NullMarked
@Internal
package io.whatnot.embedded;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
