package io.whatnot.cache.internal.sql;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The tables that a text of SQL writes and reads, found in linear time. A query writes nothing, and an INSERT, UPDATE, DELETE or MERGE
 * of one table only that table, also inside a query. Any other text writes each table that it mentions. Names are in lower case, without schemas and quotes.
 */
public final class SqlScan {
    /** With more names than this, it counts as a write of all tables. */
    private static final int NAMES_MAX = 10_000;

    private static final Set<String> BEGINS_TRANSACTION = Set.of("begin", "start", "autocommit");
    private static final Set<String> BEFORE_INNER_STATEMENT = Set.of("(", ")", "/", "!");
    private static final Set<String> WRITING_VERBS =
            Set.of("insert", "update", "delete", "merge", "alter", "create", "drop", "load", "rename", "truncate");

    private final Predicate<String> isRelevant;
    private final boolean isDialectTested;
    private final Map<String, Set<Change>> targets = new HashMap<>();
    private final Set<String> mentioned = new HashSet<>();
    private final Set<String> read = new HashSet<>();
    private boolean isUnderstood = true;
    private boolean mayHideCodeInLiterals;
    private boolean cascades;
    private boolean mayCommit;
    private boolean mayBegin;
    private boolean hasSeveral;
    private boolean switchesContext;

    private SqlScan(Predicate<String> isRelevant, boolean isDialectTested) {
        this.isRelevant = isRelevant;
        this.isDialectTested = isDialectTested;
    }

    /**
     * Scans one or more statements.
     *
     * @param isRelevant tells the names of tables, and their words, from those that the scan may forget
     * @param isDialectTested false lets a verb count in any place
     */
    public static SqlScan of(String sql, Predicate<String> isRelevant, boolean isDialectTested) {
        SqlScan scan = new SqlScan(isRelevant, isDialectTested);
        scan.readStatements(sql);
        scan.switchesContext |= SessionSettings.mayChooseTenant(sql);
        if (!scan.isUnderstood) {
            scan.collectWords(scan.mayHideCodeInLiterals ? SqlTokens.ofAllText(sql) : SqlTokens.ofCode(sql));
        }
        return scan;
    }

    /** How it may change the table itself. */
    public Set<Change> changesOf(String table) {
        boolean isMentioned = !isUnderstood
                && (mentioned.size() + targets.size() >= NAMES_MAX || mentioned.containsAll(SqlTokens.wordsOf(table)));
        if (isMentioned) {
            return cascades ? EnumSet.allOf(Change.class) : EnumSet.range(Change.INSERT, Change.DELETE);
        }
        return targets.getOrDefault(table, Set.of());
    }

    public boolean writes() {
        return !isUnderstood || !targets.isEmpty();
    }

    /** Whether it writes only its {@link #targets}. */
    public boolean isUnderstood() {
        return isUnderstood;
    }

    /** The tables of its plain writes. */
    public Set<String> targets() {
        return targets.keySet();
    }

    /** Whether it is not understood, and has one of these relevant words. */
    public boolean mentionsAny(Set<String> words) {
        return mentioned.size() >= NAMES_MAX || words.stream().anyMatch(mentioned::contains);
    }

    /** Whether it may let later statements see other data, as by another schema, a role, or a setting for row-level security. */
    public boolean switchesContext() {
        return switchesContext;
    }

    /** The names after FROM and JOIN in its queries. It may miss some. */
    public Set<String> read() {
        return read;
    }

    /** Whether it may commit the transaction, as any DDL does in MySQL. */
    public boolean mayCommit() {
        return mayCommit;
    }

    /** Whether it may begin a transaction although the connection has auto-commit. */
    public boolean mayBegin() {
        return mayBegin;
    }

    /** Whether it may have more than one statement. */
    public boolean hasSeveral() {
        return hasSeveral;
    }

    /** Adds the writes of another text. */
    public void add(SqlScan other) {
        other.targets.forEach(this::addTarget);
        other.mentioned.forEach(this::mention);
        isUnderstood &= other.isUnderstood;
        cascades |= other.cascades;
    }

    private void readStatements(String sql) {
        SqlTokens tokens = SqlTokens.ofCode(sql);
        SqlStatement statement = new SqlStatement(this::addTarget, this::addRead);
        SqlStatement first = statement;
        int count = 0;
        while (tokens.next()) {
            if (tokens.code().equals(";")) {
                if (!statement.isEmpty()) {
                    count += add(statement);
                    statement = new SqlStatement(this::addTarget, this::addRead);
                }
            } else {
                statement.accept(tokens);
            }
        }
        count += add(statement);
        hasSeveral = count > 1;
        if (tokens.isAmbiguous()) {
            boolean isSelect = count == 1 && first.hasLeadingWord(Set.of("select"));
            isUnderstood |= isSelect; // its keywords may be in literals
            readAmbiguous(sql, count, isSelect && isDialectTested);
        }
    }

    /** Returns 0 for an empty statement, and otherwise 1. */
    private int add(SqlStatement statement) {
        if (statement.isEmpty()) {
            return 0;
        }
        statement.end();
        mayCommit |= !statement.isDataStatement();
        switchesContext |= statement.switchesContext();
        mayBegin |= statement.hasLeadingWord(BEGINS_TRANSACTION);
        if (!statement.isUnderstood(isDialectTested)) {
            isUnderstood = false;
            mayHideCodeInLiterals |= !statement.isDataStatement();
        }
        return 1;
    }

    /**
     * Any literal or comment may be code. So only a single query stays harmless, if no write can begin anywhere in its text.
     *
     * @param needsDeltaTable whether only a clause such as H2's FINAL TABLE lets it contain a write
     */
    private void readAmbiguous(String sql, int statements, boolean needsDeltaTable) {
        boolean mayContainWrite = !needsDeltaTable;
        boolean followsSemicolon = false;
        boolean mayWrite = statements != 1 || writes();
        String previous = "";
        for (SqlTokens tokens = SqlTokens.ofAllText(sql); tokens.next(); previous = tokens.code()) {
            followsSemicolon |= previous.equals(";");
            mayBegin |= followsSemicolon && BEGINS_TRANSACTION.contains(tokens.code());
            mayWrite |= followsSemicolon && tokens.code().equals("replace"); // after a parenthesis, it is a function
            mayContainWrite |= previous.equals("table");
            mayWrite |= (followsSemicolon || (mayContainWrite && BEFORE_INNER_STATEMENT.contains(previous)))
                    && WRITING_VERBS.contains(tokens.code());
        }
        hasSeveral |= followsSemicolon;
        mayCommit |= followsSemicolon || statements == 0;
        if (mayWrite) {
            isUnderstood = false;
            mayHideCodeInLiterals = true;
        }
    }

    private void collectWords(SqlTokens tokens) {
        while (tokens.next()) {
            if (tokens.isName()) {
                cascades |= tokens.code().equals("cascade");
                SqlTokens.wordsOf(TableName.shortened(tokens.text())).forEach(this::mention);
            }
        }
    }

    private void mention(String word) {
        if (mentioned.size() < NAMES_MAX && isRelevant.test(word)) {
            mentioned.add(word);
        }
    }

    private void addTarget(String table, Set<Change> changes) {
        if (targets.size() >= NAMES_MAX) {
            isUnderstood = false;
        } else {
            targets.computeIfAbsent(table, same -> EnumSet.noneOf(Change.class)).addAll(changes);
        }
    }

    private void addRead(String table) {
        if (read.size() < NAMES_MAX && isRelevant.test(table)) {
            read.add(table);
        }
    }
}
