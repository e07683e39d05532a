/*
 * One JVM that starts Apache controllers one after another, sends them requests, and reports their responses and records. Only Kafka's
 * own classes encode and decode them. Reads one JSON command per line on stdin: see test/kafka/recording/recorded-controller.ts.
 */

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.DataInputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.reflect.Field;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.stream.Stream;
import kafka.Kafka;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import kafka.server.SharedServer;
import kafka.tools.StorageTool;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.metadata.MetadataRecordSerde;

public final class RecordedController {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HexFormat HEX = HexFormat.of();
    private static final PrintStream OUT = new PrintStream(System.out, true, StandardCharsets.UTF_8);

    private static KafkaRaftServer server;
    private static Socket socket;
    private static Path segment;
    /** The offset of the last record that was reported. */
    private static long lastOffset;

    public static void main(String[] args) throws Exception {
        System.setOut(System.err);
        OUT.println(JSON.createObjectNode().put("ready", true));
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            JsonNode command = JSON.readTree(line);
            ObjectNode result = JSON.createObjectNode().put("id", command.get("id").asLong());
            ArrayNode records = result.putArray("records");
            try {
                switch (command.get("command").asText()) {
                    case "start" -> start(command, records);
                    case "call" -> result.set("answer", call(command));
                    case "send" -> result.put("responseHex", HEX.formatHex(exchange(HEX.parseHex(command.get("requestHex").asText()))));
                    default -> throw new IllegalArgumentException(line);
                }
                addNewRecords(records);
                result.put("ok", true);
            } catch (Exception error) {
                result.put("error", error.getClass().getName()).put("message", line + "\n" + Utils.stackTrace(error));
            }
            OUT.println(result);
        }
        Runtime.getRuntime().halt(0);
    }

    /** Replaces the running controller, and waits for the last record that the new one writes by itself. */
    private static void start(JsonNode command, ArrayNode records) throws Exception {
        if (server != null) {
            socket.close();
            server.shutdown();
        }
        String[] format = JSON.convertValue(command.get("format"), String[].class);
        if (StorageTool.execute(format, System.err) != 0) throw new IllegalArgumentException("The format tool has failed.");
        var properties = Kafka.getPropsFromArgs(new String[] {command.get("file").asText()});
        server = new KafkaRaftServer(KafkaConfig.fromProps(properties, false), Time.SYSTEM);
        server.startup();
        socket = new Socket("127.0.0.1", command.get("port").asInt());
        segment = Path.of(properties.getProperty("log.dirs"), "__cluster_metadata-0", "00000000000000000000.log");
        lastOffset = -1;
        while (!records.findValuesAsText("schema").contains("RegisterControllerRecord")) {
            Thread.sleep(5);
            addNewRecords(records);
        }
    }

    /** Returns the response as JSON, or null if the release does not have this version of the API. */
    private static JsonNode call(JsonNode command) throws Exception {
        String name = command.get("api").asText();
        short version = command.get("version").shortValue();
        ApiKeys api = Stream.of(ApiKeys.values()).filter(key -> key.name.equalsIgnoreCase(name)).findAny().orElse(null);
        if (api == null || !api.isVersionSupported(version)) return null;
        ApiMessage defaults = api.messageType.newRequest();
        JsonNode body = ((ObjectNode) jsonOf(defaults, version)).setAll((ObjectNode) command.get("body"));
        var request = (ApiMessage) converterOf(defaults).getMethod("read", JsonNode.class, short.class).invoke(null, body, version);
        byte[] bytes = bytesOf(request, version);
        if (!command.path("isForwarded").asBoolean()) return jsonOf(responseOf(api, version, exchange(bytes)), version);
        EnvelopeResponseData envelope = forward(bytes);
        if (envelope.errorCode() != 0) return jsonOf(envelope, (short) 0);
        return jsonOf(responseOf(api, version, Utils.toArray(envelope.responseData())), version);
    }

    /** Sends a request inside an Envelope, as a broker does. */
    private static EnvelopeResponseData forward(byte[] request) throws Exception {
        var envelope = new EnvelopeRequestData().setRequestData(ByteBuffer.wrap(request)).setClientHostAddress(new byte[] {127, 0, 0, 1})
            .setRequestPrincipal(new DefaultKafkaPrincipalBuilder(null, null).serialize(KafkaPrincipal.ANONYMOUS));
        return (EnvelopeResponseData) responseOf(ApiKeys.ENVELOPE, (short) 0, exchange(bytesOf(envelope, (short) 0)));
    }

    private static byte[] exchange(byte[] request) throws Exception {
        socket.getOutputStream().write(ByteBuffer.allocate(4 + request.length).putInt(request.length).put(request).array());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return in.readNBytes(in.readInt());
    }

    private static byte[] bytesOf(ApiMessage request, short version) {
        RequestHeader header = new RequestHeader(ApiKeys.forId(request.apiKey()), version, "recorder", 1);
        return Utils.toArray(RequestUtils.serialize(header.data(), header.headerVersion(), request, version));
    }

    private static ApiMessage responseOf(ApiKeys api, short version, byte[] bytes) {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        ResponseHeader.parse(buffer, api.responseHeaderVersion(version));
        ApiMessage response = api.messageType.newResponse();
        response.read(new ByteBufferAccessor(buffer), version);
        return response;
    }

    /** A controller responds only after the commit, so the segment already contains the records of the last request. */
    private static void addNewRecords(ArrayNode records) throws Exception {
        for (var batch : MemoryRecords.readableRecords(ByteBuffer.wrap(Files.readAllBytes(segment))).batches()) {
            if (batch.isControlBatch() || batch.lastOffset() <= lastOffset) continue;
            for (var record : batch) {
                byte[] value = Utils.toArray(record.value());
                var decoded = MetadataRecordSerde.INSTANCE.read(new ByteBufferAccessor(ByteBuffer.wrap(value)), value.length);
                records.addObject().put("schema", decoded.message().getClass().getSimpleName()).put("version", decoded.version())
                    .put("hex", HEX.formatHex(value)).set("data", jsonOf(decoded.message(), decoded.version()));
            }
            lastOffset = batch.lastOffset();
        }
        // Another thread applies new features and configs to the controller itself. The next response must not depend on its speed.
        Field shared = KafkaRaftServer.class.getDeclaredField("sharedServer");
        shared.setAccessible(true);
        while (((SharedServer) shared.get(server)).loader().lastAppliedOffset() < lastOffset) Thread.sleep(1);
    }

    private static JsonNode jsonOf(ApiMessage message, short version) throws Exception {
        return (JsonNode) converterOf(message).getMethod("write", message.getClass(), short.class).invoke(null, message, version);
    }

    private static Class<?> converterOf(ApiMessage message) throws ClassNotFoundException {
        return Class.forName(message.getClass().getName() + "JsonConverter");
    }
}
