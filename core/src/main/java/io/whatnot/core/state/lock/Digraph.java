package io.whatnot.core.state.lock;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.function.IntConsumer;

/** A directed graph of numbered nodes, in a few arrays. Nothing here recurses, because paths can be very long. */
final class Digraph {
    static final int NONE = -1;

    /** For each node, its latest edge. For each edge, the node's edge before it, and where it leads. */
    private int[] lastEdge = new int[16];

    private int[] previousEdge = new int[16];
    private int[] end = new int[16];
    private int nodes;
    private int edges;

    int size() {
        return nodes;
    }

    int addNode() {
        lastEdge = withRoom(lastEdge, nodes);
        lastEdge[nodes] = NONE;
        return nodes++;
    }

    void addEdge(int from, int to) {
        previousEdge = withRoom(previousEdge, edges);
        end = withRoom(end, edges);
        previousEdge[edges] = lastEdge[from];
        end[edges] = to;
        lastEdge[from] = edges++;
    }

    private static int[] withRoom(int[] array, int index) {
        return index < array.length ? array : Arrays.copyOf(array, 2 * index);
    }

    void forEachSuccessor(int node, IntConsumer action) {
        for (int edge = lastEdge[node]; edge != NONE; edge = previousEdge[edge]) {
            action.accept(end[edge]);
        }
    }

    Digraph reversed() {
        Digraph reversed = new Digraph();
        for (int node = 0; node < nodes; node++) {
            reversed.addNode();
        }
        for (int node = 0; node < nodes; node++) {
            int from = node;
            forEachSuccessor(from, to -> reversed.addEdge(to, from));
        }
        return reversed;
    }

    /** Numbers the strongly connected components (Tarjan, 1972). Two nodes get the same number if each reaches the other. */
    int[] components() {
        int[] component = filled(NONE);
        int[] index = filled(NONE);
        int[] lowLink = new int[nodes];
        int[] nextEdge = Arrays.copyOf(lastEdge, nodes);
        int[] path = new int[nodes];
        int[] open = new int[nodes];
        int visited = 0;
        int opened = 0;
        for (int root = 0; root < nodes; root++) {
            int depth = index[root] == NONE ? 0 : -1;
            path[0] = root;
            while (depth >= 0) {
                int node = path[depth];
                if (index[node] == NONE) {
                    index[node] = visited++;
                    lowLink[node] = index[node];
                    open[opened++] = node;
                }
                int edge = nextEdge[node];
                if (edge == NONE) {
                    while (lowLink[node] == index[node] && component[node] == NONE) {
                        component[open[--opened]] = node;
                    }
                    depth--;
                } else if (index[end[edge]] == NONE) {
                    path[++depth] = end[edge]; // the same edge comes up again when that node is done
                } else {
                    if (component[end[edge]] == NONE) {
                        lowLink[node] = Math.min(lowLink[node], lowLink[end[edge]]);
                    }
                    nextEdge[node] = previousEdge[edge];
                }
            }
        }
        return component;
    }

    /**
     * For each node, the node before it on a shortest path from the root of its component. A root precedes itself, and
     * the nodes of a component without a root get {@link #NONE}.
     */
    int[] shortestPaths(Collection<Integer> roots, int[] component) {
        int[] before = filled(NONE);
        Deque<Integer> todo = new ArrayDeque<>(roots);
        roots.forEach(root -> before[root] = root);
        while (!todo.isEmpty()) {
            int node = todo.remove();
            forEachSuccessor(node, next -> {
                if (before[next] == NONE && component[next] == component[node]) {
                    before[next] = node;
                    todo.add(next);
                }
            });
        }
        return before;
    }

    private int[] filled(int value) {
        int[] array = new int[nodes];
        Arrays.fill(array, value);
        return array;
    }
}
