/*
 * One JVM that formats, starts and stops Apache controllers one after another, and describes a controller of either kind through
 * Kafka's own TLS and SASL clients. Reads one JSON command per line on stdin, and writes one response for each.
 */

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import javax.security.auth.login.Configuration;
import kafka.Kafka;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import kafka.tools.StorageTool;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.NetworkSend;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.DescribeClusterRequest;
import org.apache.kafka.common.requests.DescribeQuorumRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.authenticator.LoginManager;
import org.apache.kafka.common.utils.Exit;
import org.apache.kafka.common.utils.LogContext;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.network.RequestConvertToJson;

public final class Configurations {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final PrintStream OUT = new PrintStream(System.out, true, StandardCharsets.UTF_8);
    private static final String CONNECTION = "0";
    private static final byte CONTROLLER_ENDPOINTS = 2;

    private static volatile CompletableFuture<Void> started = new CompletableFuture<>();
    private static volatile KafkaRaftServer server;
    private static Properties systemProperties = new Properties();

    public static void main(String[] args) throws Exception {
        System.setOut(System.err);
        Exit.setExitProcedure(Configurations::exit);
        Exit.setHaltProcedure(Configurations::exit);
        OUT.println(JSON.createObjectNode().put("ready", true));
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            JsonNode request = JSON.readTree(line);
            ObjectNode response = JSON.createObjectNode().put("id", request.get("id").asLong());
            try {
                switch (request.get("command").asText()) {
                    case "start" -> response.put("refusal", start(request));
                    case "stop" -> stop();
                    case "describe" -> describe(request, response);
                    case "parse" -> parse(request, response.putArray("verdicts"));
                    default -> throw new IllegalArgumentException(line);
                }
                response.put("ok", true);
            } catch (Exception error) {
                response.put("error", error.getClass().getName()).put("message", error.getMessage());
            }
            OUT.println(response);
        }
        Runtime.getRuntime().halt(0);
    }

    private static void exit(int code, String message) {
        IllegalStateException error = new IllegalStateException("exit " + code + ": " + message);
        started.completeExceptionally(error);
        throw error;
    }

    /** Does what kafka-storage.sh and kafka-server-start.sh do. Returns the reason of a failure, or null. */
    private static String start(JsonNode request) throws InterruptedException {
        systemProperties = propertiesOf(request.get("systemProperties"));
        System.getProperties().putAll(systemProperties);
        // The JVM and Kafka cache the JAAS file of the previous controller.
        Configuration.setConfiguration(null);
        LoginManager.closeAll();
        started = CompletableFuture.runAsync(() -> {
            if (StorageTool.execute(JSON.convertValue(request.get("format"), String[].class), System.err) != 0) {
                throw new IllegalArgumentException("invalid options of format");
            }
            Properties properties = Kafka.getPropsFromArgs(JSON.convertValue(request.get("start"), String[].class));
            server = new KafkaRaftServer(KafkaConfig.fromProps(properties, false), Time.SYSTEM);
            server.startup();
        }, task -> new Thread(task).start());
        try {
            started.get();
            return null;
        } catch (ExecutionException failure) {
            return failure.getCause() + ", caused by " + failure.getCause().getCause();
        }
    }

    private static void stop() {
        if (server != null) {
            server.shutdown();
        }
        server = null;
        systemProperties.keySet().forEach(System.getProperties()::remove);
    }

    /** For each case, whether KafkaConfig accepts the value of the property. */
    private static void parse(JsonNode request, ArrayNode verdicts) {
        for (JsonNode one : request.get("cases")) {
            Properties properties = propertiesOf(request.get("properties"));
            String name = one.get("name").asText();
            properties.put(name, one.get("value").asText());
            try {
                KafkaConfig config = KafkaConfig.fromProps(properties, false);
                verdicts.add(config.typeOf(name) == null ? "unknown" : "accepted");
            } catch (RuntimeException refusal) {
                verdicts.add("refused");
            }
        }
    }

    /** Uses one connection to the given address. An admin client would move on to the advertised one. */
    private static void describe(JsonNode request, ObjectNode response) {
        Properties properties = propertiesOf(request.get("properties"));
        properties.put("bootstrap.controllers", "unused:1");
        LogContext log = new LogContext();
        var channels = ClientUtils.createChannelBuilder(new AdminClientConfig(properties), Time.SYSTEM, log);
        try (Metrics metrics = new Metrics(); Selector selector = new Selector(-1, metrics, Time.SYSTEM, "test", channels, log)) {
            selector.connect(CONNECTION, new InetSocketAddress(request.get("host").asText(), request.get("port").asInt()), -1, -1);
            while (!selector.isChannelReady(CONNECTION) || !selector.channel(CONNECTION).isConnected()) {
                poll(selector);
            }
            var cluster = new DescribeClusterRequestData().setEndpointType(CONTROLLER_ENDPOINTS);
            var quorum = DescribeQuorumRequest.singletonRequest(Topic.CLUSTER_METADATA_TOPIC_PARTITION);
            response.set("cluster", call(selector, new DescribeClusterRequest.Builder(cluster).build((short) 1)));
            response.set("quorum", call(selector, new DescribeQuorumRequest.Builder(quorum).build((short) 2)));
            response.set("versions", call(selector, new ApiVersionsRequest.Builder().build((short) 4)));
        } catch (IOException closed) {
            response.put("isClosed", true);
        }
    }

    private static JsonNode call(Selector selector, AbstractRequest request) throws IOException {
        RequestHeader header = new RequestHeader(request.apiKey(), request.version(), "test", 1);
        selector.send(new NetworkSend(CONNECTION, request.toSend(header)));
        do {
            poll(selector);
        } while (selector.completedReceives().isEmpty());
        var payload = selector.completedReceives().iterator().next().payload();
        return RequestConvertToJson.response(AbstractResponse.parseResponse(payload, header), request.version());
    }

    private static void poll(Selector selector) throws IOException {
        selector.poll(100);
        if (!selector.disconnected().isEmpty()) {
            throw new IOException("closed");
        }
    }

    private static Properties propertiesOf(JsonNode object) {
        return JSON.convertValue(object, Properties.class);
    }
}
