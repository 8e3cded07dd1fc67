/** The built-in platforms of elastic clusters: DNS and Kubernetes. They block the calling thread, and start no threads. */
@NullMarked
@Internal
package io.whatnot.client.internal.peers;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
