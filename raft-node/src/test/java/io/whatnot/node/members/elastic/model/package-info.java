/**
 * Elastic members as a model that is explored: Raft with joint configurations, the platform's record, and takeovers.
 * docs/amnesia.md describes it. It has no code of JRaft or of the node. A set of members is a bit mask of their ids.
 */
@NullMarked
package io.whatnot.node.members.elastic.model;

import org.jspecify.annotations.NullMarked;
