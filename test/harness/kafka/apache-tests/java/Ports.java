package harness;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds ports that no other JVM or test takes before a controller has opened them. It uses the blocks of `freePorts` in
 * host/ports.ts: a process owns a block by listening on its first port.
 */
final class Ports {
    private static final int FIRST_PORT = 15_000;
    private static final int BLOCK_SIZE = 32;
    /** All below the ephemeral ports, which connections take. */
    private static final int BLOCK_COUNT = 512;

    /** The garbage collector would close them. */
    private static final List<ServerSocket> claims = new ArrayList<>();
    private static int next = 0;
    private static int end = 0;

    static synchronized int take() throws IOException {
        while (true) {
            if (next == end) claimBlock();
            ServerSocket socket = listen(next++);
            if (socket == null) continue;
            socket.close();
            return next - 1;
        }
    }

    private static void claimBlock() throws IOException {
        int start = ThreadLocalRandom.current().nextInt(BLOCK_COUNT);
        for (int index = 0; index < BLOCK_COUNT; index++) {
            int first = FIRST_PORT + BLOCK_SIZE * ((start + index) % BLOCK_COUNT);
            ServerSocket claim = listen(first);
            if (claim == null) continue;
            claims.add(claim);
            next = first + 1;
            end = first + BLOCK_SIZE;
            return;
        }
        throw new IOException("Cannot find free ports");
    }

    /** Null if the port is in use. */
    private static ServerSocket listen(int port) {
        try {
            return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            return null;
        }
    }
}
