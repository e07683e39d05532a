package harness;

import java.io.*;
import java.net.*;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.regex.*;
import java.util.stream.*;
import javax.security.auth.login.Configuration;
import kafka.server.ControllerServer;
import kafka.server.KafkaConfig;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.metadata.UserScramCredentialRecord;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.raft.DynamicVoter;
import org.apache.kafka.server.common.*;

/** The controllers of one cluster of a test. Each is a process of `quorate controller`, with the properties of the test. */
final class Quorum {
    private static final int OLDEST_LEVEL = 21;
    private static final Pattern JAVA_CLASS_REFUSAL =
        Pattern.compile("Quorate cannot run the Java code|Invalid authorizer.class.name");
    private static final Path SETPRIV = Path.of("/usr/bin/setpriv");
    /** The signal of setpriv comes when the thread that has started a process ends, so one thread starts all of them. */
    private static final ExecutorService LAUNCHER = Executors.newSingleThreadExecutor(task -> new Thread(task, "launcher"));

    final Map<Integer, ControllerServer> servers = new ConcurrentSkipListMap<>();
    /** By node id. Empty until the controllers are formatted. */
    final Map<Integer, Integer> ports = new ConcurrentSkipListMap<>();
    /** By node id, of the formatted controllers. */
    final Map<Integer, Uuid> directoryIds = new ConcurrentHashMap<>();
    private final Map<Integer, Process> processes = new ConcurrentHashMap<>();
    private final String clusterId;
    private Path folder;
    /** Why the controllers could not be formatted or started. Brokers must fail too, instead of waiting for them. */
    private Exception failure;

    Quorum(String clusterId) {
        this.clusterId = clusterId;
    }

    /** Apache's tests fail if a thread that began during a case outlives it. */
    static void startLauncher() {
        LAUNCHER.execute(() -> {});
    }

    boolean isRunning(int id) {
        return processes.containsKey(id);
    }

    boolean isStatic() {
        return !servers.values().iterator().next().config().quorumConfig().voters().isEmpty();
    }

    /** Formats and starts all controllers, once. The first one that a test starts waits for a leader, so it needs the others. */
    synchronized void open(Collection<String> scramArguments, Collection<DynamicVoter> initialVoters) throws Exception {
        if (failure != null) throw failure;
        if (!ports.isEmpty()) return;
        try {
            folder = Files.createTempDirectory("quorum");
            // Apache's controllers occupy the ports of the test.
            for (int id : servers.keySet()) ports.put(id, Ports.take());
            for (ControllerServer server : servers.values()) format(server, scramArguments, initialVoters);
            for (int id : servers.keySet()) launchController(id);
            for (int id : servers.keySet()) awaitStart(id);
        } catch (Exception e) {
            failure = e;
            throw e;
        }
    }

    /** Returns when the controller answers requests. */
    synchronized void start(int id) throws Exception {
        if (isRunning(id)) return;
        launchController(id);
        awaitStart(id);
    }

    private void launchController(int id) throws Exception {
        processes.put(id, launch(List.of("controller", fileOf(id).toString()), Runner.LOG.toFile()));
    }

    private void awaitStart(int id) {
        Process process = processes.get(id);
        Wire.await("controller " + id + " to start", () -> {
            if (!process.isAlive()) throw new IllegalStateException("quorate controller ended with " + process.exitValue());
            return Wire.isAnswering(endpointOf(id)) ? true : null;
        });
    }

    Wire.Endpoint endpointOf(int id) {
        return new Wire.Endpoint(ports.get(id), loginOf(servers.get(id).config()));
    }

    /** The options of the JAAS file, with the user of the brokers; null if the controller listener has no SASL. */
    private static Map<String, ?> loginOf(KafkaConfig config) {
        if (config.controllerListeners().head().securityProtocol() == SecurityProtocol.PLAINTEXT) return null;
        return Configuration.getConfiguration().getAppConfigurationEntry("KafkaServer")[0].getOptions();
    }

    /** Sends SIGTERM, and returns when the process has ended. */
    void stop(int id) throws InterruptedException {
        Process process = processes.remove(id);
        if (process == null) return;
        process.destroy();
        if (!process.waitFor(30, TimeUnit.SECONDS)) process.destroyForcibly().waitFor();
    }

    void close() throws InterruptedException, IOException {
        for (int id : servers.keySet()) stop(id);
        if (folder != null) Utils.delete(folder.toFile());
    }

    private void format(ControllerServer server, Collection<String> scramArguments, Collection<DynamicVoter> initialVoters)
            throws Exception {
        int id = server.config().nodeId();
        try (OutputStream out = Files.newOutputStream(fileOf(id))) {
            propertiesOf(server.config()).store(out, null);
        }
        List<String> arguments = new ArrayList<>(List.of("format", "--config=" + fileOf(id), "--cluster-id=" + clusterId));
        featuresOf(server).forEach((name, level) -> arguments.add("--feature=" + name + "=" + level));
        for (String credential : scramArguments) arguments.add("--add-scram=" + credential);
        if (initialVoters.stream().anyMatch(voter -> isVoter(server, voter))) {
            arguments.add("--initial-controllers=" + initialVoters.stream()
                .map(voter -> voter.nodeId() + "@" + addressOf(voter.nodeId()) + ":" + voter.directoryId())
                .collect(Collectors.joining(",")));
        } else if (!isStatic()) {
            arguments.add("--no-initial-controllers");
        }
        Path output = folder.resolve(id + ".output");
        if (launch(arguments, output.toFile()).waitFor() == 0) {
            Properties meta = Utils.loadProps(directoryOf(id).resolve("meta.properties").toString());
            directoryIds.put(id, Uuid.fromString(meta.getProperty("directory.id")));
            return;
        }
        String message = Files.readString(output).strip();
        if (JAVA_CLASS_REFUSAL.matcher(message).find()) throw Hooks.abort("quorate format refuses a Java class: " + message);
        throw new IllegalStateException("quorate format failed: " + message);
    }

    /** A test lists a controller with another directory id to simulate a replaced disk. */
    private static boolean isVoter(ControllerServer server, DynamicVoter voter) {
        var meta = server.sharedServer().metaPropsEnsemble().logDirProps().get(server.config().metadataLogDir());
        return voter.nodeId() == server.config().nodeId() && meta.directoryId().equals(Optional.of(voter.directoryId()));
    }

    /** The properties of the test, with other addresses and folders. */
    private Properties propertiesOf(KafkaConfig config) {
        Properties result = new Properties();
        config.originals().forEach((name, value) -> {
            if (value != null) result.setProperty(name, value.toString());
        });
        // The principal builders of the tests name the brokers and the clients of brokers. Here the brokers stay anonymous.
        result.keySet().removeIf(name -> name.toString().endsWith("principal.builder.class"));
        result.keySet().removeAll(Set.of("advertised.listeners", "log.dir", "metadata.log.dir",
            "controller.quorum.voters", "controller.quorum.bootstrap.servers"));
        // This authorizer allows the anonymous user everything, as the standard one does with that super user.
        result.replace("authorizer.class.name", "kafka.server.AlterCredentialsTest$TestStandardAuthorizer",
            "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        String listener = config.controllerListeners().head().listener();
        Map<String, ?> login = loginOf(config);
        if (login != null) {
            // The JAAS file is a system property of this JVM, which the controller does not inherit.
            result.setProperty("listener.name." + listener.toLowerCase(Locale.ROOT) + ".plain.sasl.jaas.config",
                login.entrySet().stream().map(option -> option.getKey() + "=\"" + option.getValue() + "\"")
                    .collect(Collectors.joining(" ", PlainLoginModule.class.getName() + " required ", ";")));
        } else if (!result.getProperty("authorizer.class.name", "").isEmpty()) {
            result.merge("super.users", "User:ANONYMOUS", (given, added) -> given + ";" + added);
        }
        // These methods kill the last in-sync replica, and expect an unclean election to succeed as soon as it is fenced.
        // After an early fencing, Quorate refuses that election until the session would have expired.
        if (Hooks.method.matches("testElectUncleanLeaders(For(One|Many|All)Partitions?|AndNoop)"))
            result.setProperty("quorate.broker.disconnect.grace.ms", "0");
        result.setProperty("controller.listener.names", listener);
        result.setProperty("listeners", listener + "://" + addressOf(config.nodeId()));
        result.setProperty("log.dirs", directoryOf(config.nodeId()).toString());
        result.setProperty("quorate.http.listener", "http://127.0.0.1:0");
        result.setProperty(isStatic() ? "controller.quorum.voters" : "controller.quorum.bootstrap.servers",
            ports.keySet().stream().map(id -> (isStatic() ? id + "@" : "") + addressOf(id)).collect(Collectors.joining(",")));
        return result;
    }

    private static Map<String, Integer> featuresOf(ControllerServer server) {
        Map<String, Integer> features = new TreeMap<>();
        for (Feature feature : Feature.PRODUCTION_FEATURES) features.put(feature.featureName(), 0);
        for (ApiMessageAndVersion record : server.bootstrapMetadata().records()) {
            if (record.message() instanceof FeatureLevelRecord level) features.put(level.name(), (int) level.featureLevel());
            else if (!(record.message() instanceof UserScramCredentialRecord)) throw Hooks.abort("has its own bootstrap records");
        }
        features.remove("kraft.version");
        features.merge("metadata.version", OLDEST_LEVEL, Math::max);
        return features;
    }

    private String addressOf(int id) {
        return "localhost:" + ports.get(id);
    }

    private Path directoryOf(int id) {
        return folder.resolve("controller-" + id);
    }

    private Path fileOf(int id) {
        return folder.resolve(id + ".properties");
    }

    private static Process launch(List<String> arguments, File output) throws Exception {
        List<String> command = new ArrayList<>();
        if (Files.exists(SETPRIV)) command.addAll(List.of(SETPRIV.toString(), "--pdeathsig", "TERM"));
        command.addAll(List.of(System.getProperty("node"), System.getProperty("quorate")));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(output));
        builder.environment().put("NODE_COMPILE_CACHE", Runner.LOG.resolveSibling("compile-cache").toString());
        return LAUNCHER.submit(builder::start).get();
    }
}
