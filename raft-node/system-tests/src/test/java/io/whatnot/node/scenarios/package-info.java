/** The programs that scripts/check-dns, scripts/check-elastic and scripts/check-kubernetes run. They use only the public API. */
@NullMarked
package io.whatnot.node.scenarios;

import org.jspecify.annotations.NullMarked;
