/** The classes that protoc generates from whatnot.proto. */
@Internal
package io.whatnot.core.protocol.v1;

import io.whatnot.core.annotation.Internal;
