package harness;

import java.io.IOException;
import java.net.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.stream.*;
import kafka.network.SocketServer;
import kafka.server.*;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.controller.Controller;
import org.apache.kafka.raft.DynamicVoter;
import org.apache.kafka.raft.DynamicVoters;
import org.opentest4j.TestAbortedException;

/**
 * What the patched classes call. Each controller of a test becomes a Quorate process with the same node id. Apache's
 * ControllerServer stays as an observer of Quorate's log, from which tests read offsets, topic ids and ACLs.
 */
public final class Hooks {
    /** False in a control run, in which the tests use Apache's own controller. */
    public static final boolean QUORATE = !"apache".equals(System.getProperty("controller"));

    /** By cluster id. */
    private static final Map<String, Quorum> quorums = new ConcurrentHashMap<>();
    // What the test has passed to Apache's formatter.
    private static final Set<String> scramArguments = new CopyOnWriteArraySet<>();
    private static volatile Collection<DynamicVoter> initialVoters = List.of();
    /** The name of the running test method. */
    static volatile String method = "";
    // Facts about the current test case, for its result.
    static volatile String inapplicable;
    static volatile boolean hasCluster;

    /** Ends the controllers of the last test case, and forgets it. */
    static void reset() throws InterruptedException, IOException {
        for (Quorum quorum : quorums.values()) quorum.close();
        quorums.clear();
        scramArguments.clear();
        KeyPairs.reset();
        initialVoters = List.of();
        inapplicable = null;
        hasCluster = false;
    }

    static TestAbortedException abort(String reason) {
        inapplicable = reason;
        return new TestAbortedException(reason);
    }

    public static void scram(List<String> arguments) {
        scramArguments.addAll(arguments);
    }

    public static void initialControllers(DynamicVoters voters) {
        initialVoters = voters.voters().values();
    }

    public static void created(ControllerServer server) {
        hasCluster = true;
        if (!QUORATE) return;
        quorums.computeIfAbsent(server.clusterId(), Quorum::new).servers.put(server.config().nodeId(), server);
    }

    /** Null if the cluster has no Quorate controllers. */
    private static Quorum opened(String clusterId) throws Exception {
        Quorum quorum = quorums.get(clusterId);
        if (quorum != null) quorum.open(scramArguments, initialVoters);
        return quorum;
    }

    public static void starting(ControllerServer server) throws Exception {
        if (!QUORATE) return;
        opened(server.clusterId()).start(server.config().nodeId());
    }

    public static void stopped(ControllerServer server) throws InterruptedException {
        Quorum quorum = quorums.get(server.clusterId());
        if (quorum != null) quorum.stop(server.config().nodeId());
    }

    /** A test that stops the Raft client of a controller wants that controller to leave the quorum. */
    public static void raftStopped(Object client) throws InterruptedException {
        for (Quorum quorum : quorums.values()) {
            for (ControllerServer server : quorum.servers.values()) {
                var manager = server.raftManager();
                if (manager != null && manager.client() == client) stopped(server);
            }
        }
    }

    public static Controller controller(ControllerServer server, Controller standby) {
        return QUORATE && standby != null ? Wire.forwarding(quorums.get(server.clusterId()), server, standby) : standby;
    }

    /** An id that is never the leader's, so that Apache's controller never becomes active. */
    public static int standbyId(int id) {
        return QUORATE ? id + 900_000 : id;
    }

    /** The port of the Quorate controller that replaces the owner of these sockets; 0 for a broker. */
    public static int port(SocketServer sockets) {
        for (Quorum quorum : quorums.values()) {
            for (ControllerServer server : quorum.servers.values()) {
                if (server.socketServer() == sockets) return quorum.ports.get(server.config().nodeId());
            }
        }
        return 0;
    }

    /** `quorate format` chooses the directory id of a controller that is no initial voter. */
    public static Uuid directoryId(int id, Uuid given) {
        for (Quorum quorum : quorums.values()) {
            if (quorum.directoryIds.containsKey(id)) return quorum.directoryIds.get(id);
        }
        return given;
    }

    public static CompletableFuture<?> voters(String clusterId, CompletableFuture<?> given) throws Exception {
        Quorum quorum = opened(clusterId);
        if (quorum == null) return given;
        return CompletableFuture.completedFuture(quorum.isStatic() ? addressesOf(quorum) : Map.of());
    }

    public static Collection<?> bootstrap(String clusterId, Collection<?> given) throws Exception {
        Quorum quorum = opened(clusterId);
        if (quorum == null) return given;
        return quorum.isStatic() ? List.of() : List.copyOf(addressesOf(quorum).values());
    }

    private static Map<Integer, InetSocketAddress> addressesOf(Quorum quorum) {
        Map<Integer, InetSocketAddress> addresses = new TreeMap<>();
        quorum.ports.forEach((id, port) -> addresses.put(id, InetSocketAddress.createUnresolved("localhost", port)));
        return addresses;
    }

    public static OptionalInt raftId(KafkaConfig config, int id) {
        boolean isController = config.originals().get("process.roles").toString().contains("controller");
        return QUORATE && isController ? OptionalInt.empty() : OptionalInt.of(id);
    }

    /** Waits until the observer has applied all that Quorate has committed, so that its offset can stand for Quorate's. */
    public static void catchUp(ControllerServer server) {
        Quorum quorum = quorums.get(server.clusterId());
        if (quorum == null || !quorum.isRunning(server.config().nodeId())) return;
        long last = Wire.leader(quorum).highWatermark() - 1;
        Wire.await("the observer to reach offset " + last,
            () -> server.sharedServer().loader().lastAppliedOffset() >= last ? true : null);
    }

    public static void catchUpAll(Collection<ControllerServer> servers) {
        servers.forEach(Hooks::catchUp);
    }

    public static void catchUpEveryQuorum() {
        for (Quorum quorum : quorums.values()) catchUpAll(quorum.servers.values());
    }

    /** Quorate cannot share a process with a broker: drops the combined variants, or makes them separate if there are no others. */
    public static Stream<?> separateOnly(Stream<?> contexts) throws Exception {
        List<?> all = contexts.toList();
        List<Object> separate = new ArrayList<>();
        var combined = Class.forName("org.apache.kafka.common.test.junit.RaftClusterInvocationContext").getDeclaredField("isCombined");
        combined.setAccessible(true);
        for (Object context : all) if (!combined.getBoolean(context)) separate.add(context);
        if (!separate.isEmpty()) return separate.stream();
        for (Object context : all) combined.setBoolean(context, false);
        return all.stream();
    }

    public static InetSocketAddress loopback(InetSocketAddress address) {
        boolean any = address.getAddress() != null && address.getAddress().isAnyLocalAddress();
        return any ? new InetSocketAddress(InetAddress.getLoopbackAddress(), address.getPort()) : address;
    }
}
