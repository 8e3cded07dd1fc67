/**
 * {@code scripts/checks/etcd}: sends the same generated requests to a real etcd and to Whatnot, and compares answers, error
 * texts and events. {@link io.whatnot.node.etcd.oracle.AllowedDifferences} has all that may differ.
 */
@NullMarked
package io.whatnot.node.etcd.oracle;

import org.jspecify.annotations.NullMarked;
