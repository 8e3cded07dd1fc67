package io.whatnot.node.config;

import io.whatnot.core.input.Inputs;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.resolver.ScalarResolver;
import org.snakeyaml.engine.v2.schema.JsonSchema;

/** Reads settings from a YAML file; each value remembers its line. SnakeYAML's {@code Load} would lose the lines, and read the name 1.10 as the number 1.1. */
final class YamlSettings {
    /** The fields of an entry in the list of nodes. */
    private static final List<String> FIELDS = List.of("id", "client", "raft");

    private static final int BYTES_MAX = 1 << 20;
    private static final int DEPTH_MAX = 20;

    private final Path file;
    private final SettingValues values;
    private final List<NodeEntry> nodes;
    private final Problems problems;
    private final Set<String> seen = new HashSet<>();
    private final Set<Node> read = Collections.newSetFromMap(new IdentityHashMap<>());

    /** An entry of the list of nodes, as it is written. */
    record NodeEntry(String id, String client, String raft, String origin) {}

    private YamlSettings(Path file, SettingValues values, List<NodeEntry> nodes, Problems problems) {
        this.file = file;
        this.values = values;
        this.nodes = nodes;
        this.problems = problems;
    }

    /** Reads a file. Returns false if the file is missing, unreadable or not YAML. */
    static boolean read(Path file, SettingValues values, List<NodeEntry> nodes, Problems problems) {
        String text;
        try {
            text = Inputs.text(file, BYTES_MAX);
        } catch (NoSuchFileException e) {
            problems.add(file + " does not exist; set the right file with --config=");
            return false;
        } catch (IOException e) {
            problems.add("can't read " + e.getMessage() + ". Correct it, or set another file with --config=");
            return false;
        } catch (IllegalArgumentException e) {
            problems.add(String.valueOf(e.getMessage()));
            return false;
        }
        LoadSettings load = LoadSettings.builder()
                .setLabel(file.toString())
                .setSchema(new TextOrNull())
                .setBufferSize(text.length() + 1) // with a smaller buffer, a long value takes quadratic time
                .build();
        try {
            Optional<Mark> tooDeep = tooDeep(new Parse(load).parseString(text));
            if (tooDeep.isPresent()) {
                problems.add(file + line(tooDeep.get()) + ": more than " + DEPTH_MAX + " nested lists and sections;"
                        + " no setting is nested so deeply");
                return false;
            }
            new Compose(load)
                    .composeString(text)
                    .filter(node -> !isNull(node))
                    .ifPresent(node -> new YamlSettings(file, values, nodes, problems).read(node, ""));
            return true;
        } catch (MarkedYamlEngineException e) {
            problems.add(file + e.getProblemMark().map(YamlSettings::line).orElse("") + ": invalid YAML: "
                    + e.getProblem() + "; correct this line or the line before it");
        } catch (YamlEngineException e) {
            problems.add(
                    file + " is not YAML: " + String.valueOf(e.getMessage()).replace('\n', ' '));
        } catch (IllegalArgumentException e) {
            // The parser throws this for an escape sequence that is no character.
            problems.add(file + " is not YAML: it has an invalid escape sequence like \\u0041: " + e.getMessage());
        }
        return false;
    }

    /** The position where nesting becomes too deep for the recursive reader; empty if there is none. */
    private static Optional<Mark> tooDeep(Iterable<Event> events) {
        int depth = 0;
        for (Event event : events) {
            if (event instanceof CollectionStartEvent && ++depth > DEPTH_MAX) {
                return event.getStartMark();
            } else if (event instanceof CollectionEndEvent) {
                depth--;
            }
        }
        return Optional.empty();
    }

    private void read(Node node, String prefix) {
        if (!(node instanceof MappingNode mapping)) {
            problems.add(
                    origin(node) + ": write settings as NAME: VALUE" + (prefix.isEmpty() ? "" : ", under " + prefix));
            return;
        }
        if (node.isRecursive()) {
            problems.add(origin(node) + ": this value contains itself by an alias; remove the alias");
            return;
        }
        if (!read.add(node)) {
            // Repeated aliases could double the work at each nesting level.
            problems.add(origin(node) + ": this value is used several times by an alias; write it out each time");
            return;
        }
        for (NodeTuple tuple : mapping.getValue()) {
            if (problems.isFull()) {
                return;
            }
            String key = prefix + text(tuple.getKeyNode());
            if (!seen.add(key)) {
                problems.add(origin(tuple.getKeyNode()) + ": " + key + " is set twice; remove one");
            }
            Setting setting = SettingNames.find(key);
            if (setting != null && isNull(tuple.getValueNode())) {
                unset(setting, tuple.getKeyNode());
            } else if (setting == Setting.NODES) {
                readNodes(tuple.getValueNode());
            } else if (setting != null && tuple.getValueNode() instanceof ScalarNode scalar) {
                values.set(setting, scalar.getValue(), origin(scalar));
            } else if (setting != null) {
                problems.add(origin(tuple.getValueNode()) + ": " + key + " must be a single value");
            } else if (tuple.getValueNode() instanceof MappingNode below
                    && key.length() <= SettingNames.LENGTH_MAX
                    && (below.isRecursive() || !below.getValue().isEmpty())) {
                read(below, key + ".");
            } else if (!SettingNames.isSection(key) || !isEmpty(tuple.getValueNode())) {
                problems.add(
                        origin(tuple.getKeyNode()) + ": " + key + " is an unknown setting" + SettingNames.nearest(key));
            }
        }
    }

    /** Null undoes what an earlier file has set. */
    private void unset(Setting setting, Node key) {
        if (setting == Setting.NODES) {
            nodes.clear();
            values.unset(setting);
        } else if (setting.isRequired()) {
            values.set(setting, "", origin(key)); // reported with its line, unless a flag or variable sets it
        } else {
            values.unset(setting);
        }
    }

    private void readNodes(Node node) {
        if (!(node instanceof SequenceNode sequence)) {
            problems.add(origin(node) + ": nodes must be a list of entries with id, client and raft");
            return;
        }
        values.set(Setting.NODES, "", origin(node));
        nodes.clear(); // drop the nodes of an earlier file
        if (sequence.getValue().isEmpty()) {
            problems.add(origin(node) + ": nodes is empty; add at least this node");
        }
        for (Node entry : sequence.getValue()) {
            if (!(entry instanceof MappingNode mapping)) {
                problems.add(origin(entry) + ": a node must have id, client and raft");
                continue;
            }
            checkFields(mapping);
            String id = field(mapping, "id");
            String client = field(mapping, "client");
            String raft = field(mapping, "raft");
            if (id == null || client == null || raft == null) {
                problems.add(origin(entry) + ": a node must have id, client and raft");
            } else {
                nodes.add(new NodeEntry(id, client, raft, origin(entry)));
            }
        }
    }

    private static @Nullable String field(MappingNode entry, String name) {
        return entry.getValue().stream()
                .filter(tuple -> text(tuple.getKeyNode()).equals(name))
                .findFirst()
                .map(NodeTuple::getValueNode)
                .filter(value -> !isNull(value))
                .map(YamlSettings::text)
                .orElse(null);
    }

    private void checkFields(MappingNode entry) {
        Set<String> names = new HashSet<>();
        for (NodeTuple tuple : entry.getValue()) {
            if (problems.isFull()) {
                return;
            }
            String name = text(tuple.getKeyNode());
            if (!FIELDS.contains(name)) {
                problems.add(origin(tuple.getKeyNode()) + ": a node has only id, client and raft, not " + name
                        + "; remove it");
            } else if (!names.add(name)) {
                problems.add(origin(tuple.getKeyNode()) + ": " + name + " is set twice; remove one");
            }
        }
    }

    /** Whether the value is empty, as in a section whose settings are all commented out. */
    private static boolean isEmpty(Node node) {
        return node instanceof MappingNode
                || isNull(node)
                || (node instanceof ScalarNode scalar && scalar.getValue().isEmpty());
    }

    private static boolean isNull(Node node) {
        return node instanceof ScalarNode && node.getTag().equals(Tag.NULL);
    }

    private static String text(Node node) {
        return node instanceof ScalarNode scalar ? scalar.getValue() : "";
    }

    private String origin(Node node) {
        return file + node.getStartMark().map(YamlSettings::line).orElse("");
    }

    private static String line(Mark mark) {
        return ":" + (mark.getLine() + 1);
    }

    /** Knows the null of YAML 1.2. Any other value stays text until its setting converts it, so a node can be named 007. */
    private static final class TextOrNull extends JsonSchema {
        private static final Pattern NULL = Pattern.compile("|~|null|Null|NULL");

        @Override
        public ScalarResolver getScalarResolver() {
            return (value, isPlain) -> isPlain && NULL.matcher(value).matches() ? Tag.NULL : Tag.STR;
        }
    }
}
