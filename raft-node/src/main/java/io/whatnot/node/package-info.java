/**
 * A node of a cluster. {@link io.whatnot.node.WhatnotNode} connects the engine to a log ({@code members}, over {@code
 * raft}) and to its clients ({@code port}), according to the configuration ({@code config}). {@link
 * io.whatnot.node.NodeMain} runs it as a program.
 */
@NullMarked
@Internal
package io.whatnot.node;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
