/** The classes that protoc generates for the messages of etcd's API. */
@Internal
package io.whatnot.node.port.etcd.v3;

import io.whatnot.core.annotation.Internal;
