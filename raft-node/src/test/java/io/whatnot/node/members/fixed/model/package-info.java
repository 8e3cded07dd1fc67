/**
 * What a node that lost its memory may do (recovery/rules.md), as a model that is explored: voters that crash, a network that forgets
 * nothing, and the promises, looked at in every state. Nothing of JRaft and no code of the node is in here.
 */
@NullMarked
package io.whatnot.node.members.fixed.model;

import org.jspecify.annotations.NullMarked;
