package io.whatnot.node.faults;

import java.util.Collections;
import java.util.List;
import java.util.Random;

/** An entry in a list of faults. Its name on the command line is its {@code toString()}. */
public interface FaultKind {
    String groupName();

    /** How often it is drawn, compared to others. */
    int weight();

    /** Draws one of these, by their weights. */
    static <F extends FaultKind> F draw(List<F> kinds, Random random) {
        List<F> lots = kinds.stream()
                .flatMap(kind -> Collections.nCopies(kind.weight(), kind).stream())
                .toList();
        return lots.get(random.nextInt(lots.size()));
    }

    /** The faults that have one of these names or groups, which are separated by commas. */
    static <F extends FaultKind> List<F> select(List<F> all, String names) {
        List<String> wanted = List.of(names.split(",", -1));
        List<String> groups = all.stream().map(FaultKind::groupName).distinct().toList();
        for (String name : wanted) {
            if (!groups.contains(name)
                    && all.stream().noneMatch(fault -> fault.toString().equals(name))) {
                throw new IllegalArgumentException("there is no fault \"" + name + "\"; write some of " + groups
                        + " or " + all + ", with commas between");
            }
        }
        return all.stream()
                .filter(fault -> wanted.contains(fault.toString()) || wanted.contains(fault.groupName()))
                .toList();
    }
}
