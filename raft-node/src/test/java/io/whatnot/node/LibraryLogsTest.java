package io.whatnot.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.FutureTask;
import java.util.logging.Filter;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LibraryLogsTest {
    @ParameterizedTest
    @CsvSource({"whatnot-clients, WARNING, false", "whatnot-clients, SEVERE, true", "grpc-worker, WARNING, true"})
    void grpcLogsOnlyErrorsOfANodeButAllOfTheApplicationsServers(String thread, String level, boolean isLogged)
            throws Exception {
        Logger grpc = Logger.getLogger(
                Class.forName("io.grpc.netty.NettyServerHandler").getName());
        LibraryLogs.quietGrpc();
        Filter filter = grpc.getFilter();
        grpc.setFilter(null); // other tests look for gRPC's warnings
        FutureTask<Boolean> passes =
                new FutureTask<>(() -> filter.isLoggable(new LogRecord(Level.parse(level), "Stream Error")));

        new Thread(passes, thread).start();

        assertThat(passes.get()).isEqualTo(isLogged);
    }
}
