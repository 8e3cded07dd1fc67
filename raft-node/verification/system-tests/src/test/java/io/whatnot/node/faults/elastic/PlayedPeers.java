package io.whatnot.node.faults.elastic;

import io.whatnot.client.Peers;
import io.whatnot.core.platform.Platform;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A {@link PlayedPlatform} as an instance sees it.
 *
 * @param server the endpoint of the {@link PlatformServer}
 * @param identity its evidence is the name of the process
 */
record PlayedPeers(String server, String ownEndpoint, Identity identity) implements Peers, Platform.RecordStore {
    private List<String> ask(String kind, String... arguments) throws IOException {
        String address = ownEndpoint.substring(0, ownEndpoint.indexOf(':'));
        return PlatformServer.ask(
                server,
                Stream.concat(Stream.of(kind, address), Stream.of(arguments)).toArray(String[]::new));
    }

    @Override
    public String service() {
        return "the instances of the test";
    }

    @Override
    public List<String> endpoints() throws IOException {
        return ask("list");
    }

    @Override
    public Identity identify() {
        return identity;
    }

    @Override
    public Fate fateOf(Identity process) throws IOException {
        return Boolean.parseBoolean(ask("ended", process.evidence()).get(0))
                ? Fate.ended("the test says that " + process.evidence() + " has ended")
                : Fate.unknown("the test does not say that " + process.evidence() + " has ended");
    }

    @Override
    public Optional<RecordStore> recordOf(String cluster) {
        return Optional.of(this);
    }

    @Override
    public Optional<Version> read() throws IOException {
        List<String> answer = ask("read");
        return answer.isEmpty() ? Optional.empty() : Optional.of(new Version(answer.get(0), answer.get(1)));
    }

    @Override
    public boolean create(String text) throws IOException {
        return Boolean.parseBoolean(ask("write", "", text).get(0));
    }

    @Override
    public boolean replace(Version read, String text) throws IOException {
        return Boolean.parseBoolean(ask("write", read.tag(), text).get(0));
    }
}
