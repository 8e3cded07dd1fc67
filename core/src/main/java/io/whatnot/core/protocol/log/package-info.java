/** The classes that protoc generates from log.proto. */
@Internal
package io.whatnot.core.protocol.log;

import io.whatnot.core.annotation.Internal;
