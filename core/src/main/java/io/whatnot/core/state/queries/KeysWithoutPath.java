package io.whatnot.core.state.queries;

import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyPaths;
import io.whatnot.core.model.KeyRange;
import io.whatnot.core.model.KeyRecord;
import io.whatnot.core.model.KeyResult;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result;
import io.whatnot.core.state.State;
import io.whatnot.core.state.keys.KeySpace;
import io.whatnot.core.state.map.Filtered;
import io.whatnot.core.state.rules.AnswerRoom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;

/** Lists the keys that the tree can't show, so that an export is complete. */
final class KeysWithoutPath {
    private KeysWithoutPath() {}

    /** Looks at every key after the last page, so it costs as much as a listing of the namespace. */
    static Result list(State state, Query.KeysWithoutPath query) {
        KeySpace space = state.keys.space(query.namespace());
        Iterator<KeyRecord> found = space == null
                ? Collections.emptyIterator()
                : new Filtered<>(
                        space.records(new KeyRange(query.after().next(), Key.FIRST)),
                        record -> KeyPaths.pathOf(record.key()) == null);
        List<KeyRecord> records = new ArrayList<>();
        AnswerRoom room = new AnswerRoom(Query.PAGE_MAX);
        while (room.isLeft() && found.hasNext()) {
            KeyRecord record = found.next();
            records.add(record);
            room.take(AnswerRoom.bytes(record));
        }
        return new Result.Keyed(
                state.revision, new KeyResult.Found(state.revision, records, records.size(), found.hasNext()));
    }
}
