/** What the client itself costs, without a network. */
@NullMarked
package io.whatnot.client.bench;

import org.jspecify.annotations.NullMarked;
