package io.whatnot.node.faults.elastic;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Serves a {@link PlayedPlatform} to other processes. A connection has one request and one answer: lists of texts. */
final class PlatformServer implements AutoCloseable {
    private static final int PATIENCE_MILLIS = 3_000;
    private static final String OK = "ok";

    private final PlayedPlatform platform;
    private final ServerSocket server;
    private final ExecutorService threads = Executors.newCachedThreadPool();

    PlatformServer(PlayedPlatform platform, String address) throws IOException {
        this.platform = platform;
        this.server = new ServerSocket(0, 200, InetAddress.getByName(address));
        threads.execute(this::accept);
    }

    String endpoint() {
        return server.getInetAddress().getHostAddress() + ":" + server.getLocalPort();
    }

    /** Asks the server at this endpoint. A request has its kind, the asker's address, and then its arguments. */
    static List<String> ask(String endpoint, String... request) throws IOException {
        String[] parts = endpoint.split(":", -1);
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(parts[0], Integer.parseInt(parts[1])), PATIENCE_MILLIS);
            socket.setSoTimeout(PATIENCE_MILLIS);
            send(socket, List.of(request));
            List<String> answer = receive(socket);
            if (!answer.get(0).equals(OK)) {
                throw new IOException(answer.get(0));
            }
            return answer.subList(1, answer.size());
        }
    }

    private void accept() {
        try {
            while (true) {
                Socket socket = server.accept();
                threads.execute(() -> serve(socket));
            }
        } catch (IOException closed) {
            threads.shutdownNow();
        }
    }

    private void serve(Socket socket) {
        try (socket) {
            List<String> request = receive(socket);
            List<String> answer = new ArrayList<>(List.of(OK));
            try {
                answer.addAll(carryOut(request));
            } catch (IOException trouble) {
                answer.set(0, String.valueOf(trouble.getMessage()));
            }
            send(socket, answer);
        } catch (IOException e) {
            // The instance has given up, or was killed.
        }
    }

    private List<String> carryOut(List<String> request) throws IOException {
        String asker = request.get(1);
        return switch (request.get(0)) {
            case "list" -> platform.endpoints(asker);
            case "ended" -> List.of(Boolean.toString(platform.hasEnded(asker, request.get(2))));
            case "read" ->
                platform.read(asker)
                        .map(read -> List.of(read.text(), read.tag()))
                        .orElse(List.of());
            case "write" -> List.of(Boolean.toString(platform.write(asker, request.get(2), request.get(3))));
            default -> throw new IOException("there is no request " + request);
        };
    }

    private static void send(Socket socket, List<String> texts) throws IOException {
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        out.writeInt(texts.size());
        for (String text : texts) {
            out.writeUTF(text);
        }
        out.flush();
    }

    private static List<String> receive(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        List<String> texts = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            texts.add(in.readUTF());
        }
        return texts;
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
