/** Compares the clients' histories, and the cluster's last state, with the invariants. {@code Judgement} feeds all checkers. */
@NullMarked
package io.whatnot.node.faults.checkers;

import org.jspecify.annotations.NullMarked;
