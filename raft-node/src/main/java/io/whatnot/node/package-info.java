/**
 * A node of a cluster. {@link io.whatnot.node.WhatnotNode} connects the engine to a JRaft log ({@code raft}) and to
 * gRPC clients ({@code rpc}), according to the configuration ({@code config}). {@link io.whatnot.node.NodeMain} runs it
 * as a program.
 */
@NullMarked
@Internal
package io.whatnot.node;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
