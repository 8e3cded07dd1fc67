package io.whatnot.compare;

/** One figure of the table. */
record Cell(Row row, Contender contender) {
    static Cell ours(Row row) {
        return new Cell(row, Contender.WHATNOT);
    }
}
