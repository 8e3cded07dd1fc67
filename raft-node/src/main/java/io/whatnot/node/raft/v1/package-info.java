/** The classes that protoc generates from raft.proto. */
@Internal
package io.whatnot.node.raft.v1;

import io.whatnot.core.annotation.Internal;
