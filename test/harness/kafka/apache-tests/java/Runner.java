package harness;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.*;
import java.nio.file.*;
import java.util.*;
import org.junit.platform.engine.*;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.*;
import org.junit.platform.launcher.core.*;

/**
 * Reads lines with the name of a test class, a space, and a regular expression for the names of its methods. Prints a JSON
 * object for each case, and after the class a JSON array with the threads that it has left. All other output goes to the log file.
 */
public final class Runner implements TestExecutionListener {
    static final Path LOG = Path.of(System.getProperty("logfile"));
    private static final PrintStream RESULTS = System.out;
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int MAX_OUTPUT_BYTES = 200_000;
    /** Threads that the JVM and libraries start once, and the idle pool of a cluster that could not start. */
    private static final String HARMLESS_THREADS = "(metrics-meter|scala-|ForkJoinPool|junit-|Attach Listener|process reaper|RMI|JMX"
        + "|CompletableFutureDelay|Cleaner-|Log4j|kafka-cluster-test-kit).*";

    private long startNs = System.nanoTime();

    public static void main(String[] args) throws Exception {
        System.setOut(new PrintStream(new FileOutputStream(LOG.toFile(), true), true));
        System.setErr(System.out);
        Quorum.startLauncher();
        Set<Thread> initial = Thread.getAllStackTraces().keySet();
        // Apache's own filter selects tests by system properties of its build.
        Launcher launcher = LauncherFactory.create(LauncherConfig.builder().enablePostDiscoveryFilterAutoRegistration(false).build());
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null;) {
            String[] parts = line.split(" ", 2);
            launcher.execute(requestOf(parts[0], parts[1]), new Runner());
            RESULTS.println(JSON.writeValueAsString(Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !initial.contains(thread)).map(Thread::getName).filter(name -> !name.matches(HARMLESS_THREADS)).toList()));
        }
        Runtime.getRuntime().halt(0);
    }

    private static LauncherDiscoveryRequest requestOf(String className, String methods) {
        PostDiscoveryFilter filter = test -> FilterResult.includedIf(
            !(test.getSource().orElse(null) instanceof MethodSource source) || source.getMethodName().matches(methods));
        return LauncherDiscoveryRequestBuilder.request().selectors(DiscoverySelectors.selectClass(className)).filters(filter)
            .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "true")
            .configurationParameter("junit.jupiter.execution.timeout.default", "300s").build();
    }

    @Override public void executionStarted(TestIdentifier test) {
        Hooks.method = methodOf(test);
    }

    @Override public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        Throwable error = result.getThrowable().orElse(null);
        if (!test.isTest() && error == null) return;
        if (error != null) error.printStackTrace();
        Map<String, Object> line = new HashMap<>();
        line.put("method", methodOf(test));
        line.put("variant", test.getUniqueIdObject().getLastSegment().getValue());
        line.put("error", error == null ? null : Objects.requireNonNullElse(Hooks.inapplicable, describe(error)));
        line.put("hasCluster", Hooks.hasCluster);
        try (RandomAccessFile log = new RandomAccessFile(LOG.toFile(), "rw")) {
            Hooks.reset();
            line.put("output", error == null ? "" : endOf(log));
            log.setLength(0);
            line.put("durationMs", (System.nanoTime() - startNs) / 1_000_000);
            startNs = System.nanoTime();
            RESULTS.println(JSON.writeValueAsString(line));
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String methodOf(TestIdentifier test) {
        return test.getSource().orElse(null) instanceof MethodSource source ? source.getMethodName() : test.getDisplayName();
    }

    private static String endOf(RandomAccessFile file) throws IOException {
        byte[] bytes = new byte[(int) Math.min(file.length(), MAX_OUTPUT_BYTES)];
        file.seek(file.length() - bytes.length);
        file.readFully(bytes);
        return new String(bytes);
    }

    private static String describe(Throwable error) {
        String place = Arrays.stream(error.getStackTrace())
            .filter(frame -> String.valueOf(frame.getFileName()).matches(".*Test\\.(java|scala)"))
            .findFirst().map(frame -> frame.getFileName() + ":" + frame.getLineNumber() + " ").orElse("");
        Throwable root = error;
        while (root.getCause() != null) root = root.getCause();
        return place + error + (root == error ? "" : ", caused by " + root);
    }
}
