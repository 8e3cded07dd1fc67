package io.whatnot.client.internal.watch;

import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.WatchEvent;
import java.util.List;

/**
 * What a watch covers at one revision.
 *
 * @param locks the leases that are held, as LOCKED and CLAIMED events
 */
record WatchState(Revision at, List<ElementView> elements, List<WatchEvent> locks) {}
