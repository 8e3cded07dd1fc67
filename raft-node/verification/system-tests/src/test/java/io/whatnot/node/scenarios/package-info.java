/** The programs that scripts/checks/dns, scripts/checks/elastic and scripts/checks/kubernetes run. They use only the public API. */
@NullMarked
package io.whatnot.node.scenarios;

import org.jspecify.annotations.NullMarked;
