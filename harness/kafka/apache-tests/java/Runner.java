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
 * Runs the methods of a test class whose names match a regular expression, and prints one JSON line for each case. All other
 * output goes to the log file.
 */
public final class Runner implements TestExecutionListener {
    static final Path LOG = Path.of(System.getProperty("logfile"));
    private static final PrintStream RESULTS = System.out;
    private static final ObjectMapper JSON = new ObjectMapper();

    public static void main(String[] args) throws Exception {
        System.setOut(new PrintStream(new FileOutputStream(LOG.toFile(), true), true));
        System.setErr(System.out);
        Quorum.startLauncher();
        PostDiscoveryFilter filter = test -> FilterResult.includedIf(
            !(test.getSource().orElse(null) instanceof MethodSource source) || source.getMethodName().matches(args[1]));
        var request = LauncherDiscoveryRequestBuilder.request().selectors(DiscoverySelectors.selectClass(args[0])).filters(filter)
            .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "true")
            .configurationParameter("junit.jupiter.execution.timeout.default", "300s").build();
        // Apache's own filter selects tests by system properties of its build.
        var config = LauncherConfig.builder().enablePostDiscoveryFilterAutoRegistration(false).build();
        LauncherFactory.create(config).execute(request, new Runner());
        // A failed test can leave threads of its servers.
        Runtime.getRuntime().halt(0);
    }

    @Override public void executionStarted(TestIdentifier test) {
        if (test.isTest()) System.out.println("===== " + methodOf(test) + " " + test.getDisplayName());
    }

    @Override public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        Throwable error = result.getThrowable().orElse(null);
        if (!test.isTest() && error == null) return;
        if (error != null) error.printStackTrace();
        Map<String, Object> line = new HashMap<>();
        line.put("method", methodOf(test));
        line.put("error", result.getStatus() == TestExecutionResult.Status.FAILED ? describe(error) : null);
        line.put("inapplicable", Hooks.inapplicable);
        line.put("isLevelRaised", Hooks.isLevelRaised);
        line.put("hasCluster", Hooks.hasCluster);
        try {
            RESULTS.println(JSON.writeValueAsString(line));
            Hooks.reset();
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String describe(Throwable error) {
        String place = Arrays.stream(error.getStackTrace())
            .filter(frame -> String.valueOf(frame.getFileName()).matches(".*Test\\.(java|scala)"))
            .findFirst().map(frame -> frame.getFileName() + ":" + frame.getLineNumber() + " ").orElse("");
        Throwable root = error;
        while (root.getCause() != null) root = root.getCause();
        return place + error + (root == error ? "" : ", caused by " + root);
    }

    private static String methodOf(TestIdentifier test) {
        return test.getSource().orElse(null) instanceof MethodSource source ? source.getMethodName() : test.getDisplayName();
    }
}
