/**
 * Fencing tokens for systems outside the cluster. A process that has lost its lease without noticing can still reach a database
 * or another service. These classes store the highest token that they have seen, and refuse lower ones.
 */
@NullMarked
@PublicApi
package io.whatnot.client.guard;

import io.whatnot.core.annotation.PublicApi;
import org.jspecify.annotations.NullMarked;
