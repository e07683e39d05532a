/*
 * Runs MirrorMaker's source connector, which syncs topics, configs and ACLs, without the tasks that
 * copy messages. `SessionProcess` starts it. The end of stdin ends the JVM.
 */

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.apache.kafka.connect.mirror.MirrorSourceConnector;
import org.apache.kafka.connect.source.SourceConnectorContext;
import org.apache.kafka.connect.storage.OffsetStorageReader;

public final class MirrorConnector implements SourceConnectorContext {
    /** Arguments: the connector's properties, as name=value. */
    public static void main(String[] args) throws Exception {
        Map<String, String> properties = new HashMap<>();
        for (String arg : args) properties.put(arg.split("=", 2)[0], arg.split("=", 2)[1]);
        MirrorSourceConnector connector = new MirrorSourceConnector();
        connector.initialize(new MirrorConnector());
        connector.start(properties);
        System.out.println("{\"ready\":true}");
        System.in.readAllBytes();
        Runtime.getRuntime().halt(0);
    }

    public OffsetStorageReader offsetStorageReader() {
        return null;
    }

    public PluginMetrics pluginMetrics() {
        return null;
    }

    public void requestTaskReconfiguration() {}

    public void raiseError(Exception error) {
        error.printStackTrace();
        Runtime.getRuntime().halt(1);
    }
}
