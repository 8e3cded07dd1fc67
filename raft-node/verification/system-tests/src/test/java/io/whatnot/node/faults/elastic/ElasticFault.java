package io.whatnot.node.faults.elastic;

import io.whatnot.node.faults.FaultKind;
import java.io.IOException;
import java.util.Locale;
import java.util.Random;

/** What is done to elastic members. Faults of different groups may overlap. */
enum ElasticFault implements FaultKind {
    SCALE_UP(Group.SCALE, 8, (round, random) -> new Scaling(round, random).up()),
    SCALE_DOWN(Group.SCALE, 5, (round, random) -> new Scaling(round, random).down()),
    ROLLING(Group.SCALE, 3, (round, random) -> new Scaling(round, random).rolling()),
    BLUE_GREEN(Group.SCALE, 3, (round, random) -> new Scaling(round, random).blueGreen()),
    STOP_ALL(Group.SCALE, 1, (round, random) -> new Scaling(round, random).stopAll()),
    KILL_LEADER(Group.KILL, 3, (round, random) -> new Crashes(round, random).leader()),
    KILL_ANY(Group.KILL, 2, (round, random) -> new Crashes(round, random).any()),
    KILL_MINORITY(Group.KILL, 3, (round, random) -> new Crashes(round, random).minority()),
    KILL_MAJORITY(Group.KILL, 4, (round, random) -> new Crashes(round, random).majority()),
    KILL_ALL(Group.KILL, 1, (round, random) -> new Crashes(round, random).all()),
    PAUSE_LEADER(Group.PAUSE, 2, (round, random) -> new Outages(round, random).pauseLeader()),
    PAUSE_ANY(Group.PAUSE, 2, (round, random) -> new Outages(round, random).pauseAny()),
    PAUSE_MAJORITY(Group.PAUSE, 1, (round, random) -> new Outages(round, random).pauseMajority()),
    STARVE_ANY(Group.HOST, 2, (round, random) -> new Hardships(round, random).starveAny()),
    STARVE_ALL(Group.HOST, 1, (round, random) -> new Hardships(round, random).starveAll()),
    SLOW_NEWCOMERS(Group.HOST, 2, (round, random) -> new Hardships(round, random).slowNewcomers()),
    FULL_HEAP(Group.HOST, 3, (round, random) -> new Hardships(round, random).fullHeap()),
    HALVES(Group.PARTITION, 3, (round, random) -> new Partitions(round, random).halves()),
    LEADER_ALONE(Group.PARTITION, 3, (round, random) -> new Partitions(round, random).leaderAlone()),
    ONE_WAY(Group.PARTITION, 2, (round, random) -> new Partitions(round, random).oneWay()),
    RING(Group.PARTITION, 1, (round, random) -> new Partitions(round, random).ring()),
    BRIDGE(Group.PARTITION, 1, (round, random) -> new Partitions(round, random).bridge()),
    DELAY(Group.PARTITION, 1, (round, random) -> new Partitions(round, random).delay()),
    LATE_ACKNOWLEDGEMENTS(Group.PARTITION, 3, (round, random) -> new Partitions(round, random).lateAcknowledgements()),
    PLATFORM_DOWN(PlayedPlatform.Trouble.DOWN),
    PLATFORM_SLOW(PlayedPlatform.Trouble.SLOW),
    PLATFORM_STALE(PlayedPlatform.Trouble.STALE),
    LOST_ANSWERS(PlayedPlatform.Trouble.LOST_ANSWERS),
    DATABASE_DOWN(FaultyDatabase.Trouble.REFUSES),
    DATABASE_SILENT(FaultyDatabase.Trouble.IS_SILENT),
    DATABASE_SLOW(FaultyDatabase.Trouble.IS_SLOW),
    DATABASE_RESETS(FaultyDatabase.Trouble.RESETS),
    DATABASE_FAILS_OVER(FaultyDatabase.Trouble.FAILS_OVER),
    STANDBY_LAGS(Group.DATABASE, 8, (round, random) -> new Outages(round, random).laggingStandby()),
    TABLE_EMPTIED(Group.TABLE, 4, (round, random) -> new TableAccidents(round, random).empty()),
    TABLE_COPIED(Group.TABLE, 3, (round, random) -> new TableAccidents(round, random).copy()),
    DIRECTORY_DELETED(Group.DIRECTORY, 6, (round, random) -> new DirectoryAccidents(round, random).delete()),
    DIRECTORY_RESTORED(Group.DIRECTORY, 3, (round, random) -> new DirectoryAccidents(round, random).restore()),
    MINORITY_HAS_DATABASE(Group.PARTITION, 3, (round, random) -> new Partitions(round, random).minorityHasDatabase()),
    FALSE_PROOFS(Group.LIE, 1, (round, random) -> new Partitions(round, random).falseProofs());

    enum Group {
        SCALE,
        KILL,
        PAUSE,
        /** The application or its machine leaves little for the instance. */
        HOST,
        PARTITION,
        PLATFORM,
        DATABASE,
        /** It overlaps with no other group, because only a leader that works can write a lost record again. */
        TABLE,
        /** The same for a directory. */
        DIRECTORY,
        /** Outside of what is promised, and so never a default. */
        LIE;

        boolean losesRecord() {
            return this == TABLE || this == DIRECTORY;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Brings a fault about, and undoes it; returns what it did. */
    interface Action {
        String on(Round round, Random random) throws IOException, InterruptedException;
    }

    private final Group group;
    private final int weight;

    @SuppressWarnings("ImmutableEnumChecker") // lambdas without state
    private final Action action;

    ElasticFault(PlayedPlatform.Trouble trouble) {
        this(Group.PLATFORM, 1, (round, random) -> new Outages(round, random).platform(trouble));
    }

    ElasticFault(FaultyDatabase.Trouble trouble) {
        this(Group.DATABASE, 3, (round, random) -> new Outages(round, random).database(trouble));
    }

    ElasticFault(Group group, int weight, Action action) {
        this.group = group;
        this.weight = weight;
        this.action = action;
    }

    Group group() {
        return group;
    }

    boolean needsRecord() {
        return group == Group.PLATFORM || group == Group.LIE;
    }

    boolean needsDatabase() {
        return group == Group.DATABASE || group == Group.TABLE || this == MINORITY_HAS_DATABASE;
    }

    boolean needsDirectory() {
        return group == Group.DIRECTORY;
    }

    String inflict(Round round, Random random) throws IOException, InterruptedException {
        if (group != Group.SCALE && group != Group.KILL && !group.losesRecord()) {
            round.casualties().disturbed();
        }
        if (group == Group.PAUSE || group == Group.HOST || group == Group.PARTITION) {
            round.casualties().votersMayBeRemoved();
        }
        return this + " " + action.on(round, random);
    }

    @Override
    public String groupName() {
        return group.toString();
    }

    @Override
    public int weight() {
        return weight;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
