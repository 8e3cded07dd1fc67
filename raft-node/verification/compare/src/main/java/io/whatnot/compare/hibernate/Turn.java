package io.whatnot.compare.hibernate;

/** The counts of one provider in one turn. */
record Turn(long nanos, long transactions, long statements, long reads, long staleReads) {
    static Turn of(long[] numbers) {
        return new Turn(numbers[0], numbers[1], numbers[2], numbers[3], numbers[4]);
    }

    long[] numbers() {
        return new long[] {nanos, transactions, statements, reads, staleReads};
    }

    double rate() {
        return transactions * 1e9 / nanos;
    }

    double statementsPerTransaction() {
        return (double) statements / transactions;
    }
}
