/*
 * A Kafka Streams application and the worker of a share group, driven by `SessionProcess`. The
 * commands run one at a time. The end of stdin ends the JVM, so it never outlives the test.
 */

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Produced;

public final class Applications {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration POLL = Duration.ofMillis(200);

    private final String brokers;
    private final String stateFolder;
    private final Admin admin;
    private final Map<String, KafkaShareConsumer<String, String>> workers = new HashMap<>();
    /** By topic, the values that its worker has received. */
    private final Map<String, Set<String>> received = new ConcurrentHashMap<>();
    private final ConcurrentLinkedQueue<String> errors = new ConcurrentLinkedQueue<>();

    private Applications(String brokers, String stateFolder) {
        this.brokers = brokers;
        this.stateFolder = stateFolder;
        this.admin = Admin.create(Map.of("bootstrap.servers", brokers));
    }

    /** Arguments: the brokers' bootstrap list, and a folder for the state of Kafka Streams. */
    public static void main(String[] args) throws Exception {
        Applications applications = new Applications(args[0], args[1]);
        System.out.println(JSON.createObjectNode().put("ready", true));
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            JsonNode command = JSON.readTree(line);
            ObjectNode answer = JSON.createObjectNode().put("id", command.get("id").asLong());
            try {
                applications.run(command, command.path("topic").asText(), answer);
                answer.put("ok", true);
            } catch (Exception error) {
                answer.put("error", error.getClass().getSimpleName()).put("message", error.getMessage());
            }
            System.out.println(answer);
        }
        System.exit(0);
    }

    private void run(JsonNode command, String topic, ObjectNode answer) throws Exception {
        switch (command.get("command").asText()) {
            case "join-share-group" -> joinShareGroup(topic);
            case "work-once" -> work(topic);
            case "keep-working" -> new Thread(() -> keepWorking(topic)).start();
            case "purge" -> admin.deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(-1))).all().get();
            case "start-streams" -> startStreams(topic, command.get("output").asText());
            case "read-counts" -> readCounts(topic, command.get("count").asInt(), answer.putObject("counts"));
            case "received" -> received.get(topic).forEach(answer.putArray("values")::add);
            case "errors" -> errors.forEach(answer.putArray("errors")::add);
            default -> throw new IllegalArgumentException("unknown command");
        }
    }

    /** Each topic has a share group of the same name, with one worker. */
    private void joinShareGroup(String topic) throws Exception {
        var fromStart = new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, topic), List.of(fromStart))).all().get();
        Map<String, Object> config = Map.of("bootstrap.servers", brokers, "group.id", topic, "max.poll.records", 10);
        var worker = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        worker.subscribe(List.of(topic));
        workers.put(topic, worker);
        received.put(topic, ConcurrentHashMap.newKeySet());
    }

    private void work(String topic) {
        workers.get(topic).poll(POLL).forEach(record -> received.get(topic).add(record.value()));
    }

    private void keepWorking(String topic) {
        try {
            while (true) {
                work(topic);
            }
        } catch (RuntimeException error) {
            errors.add("worker: " + error);
        }
    }

    /** Counts the values by their last character, exactly once, after a repartitioning. */
    private void startStreams(String input, String output) {
        Properties properties = new Properties();
        properties.putAll(Map.of(
            "bootstrap.servers", brokers,
            "state.dir", stateFolder,
            "application.id", "counter",
            "processing.guarantee", "exactly_once_v2",
            "replication.factor", 3,
            // Every count must appear in the output.
            "statestore.cache.max.bytes", 0,
            // On a busy machine, a commit can take longer than the default of 10 s.
            "producer.transaction.timeout.ms", 120_000,
            "default.key.serde", Serdes.StringSerde.class,
            "default.value.serde", Serdes.StringSerde.class));
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(input)
            .groupBy((key, value) -> value.substring(value.length() - 1))
            .count()
            .toStream()
            .to(output, Produced.with(Serdes.String(), Serdes.Long()));
        KafkaStreams streams = new KafkaStreams(builder.build(), properties);
        streams.setUncaughtExceptionHandler(error -> {
            errors.add("streams: " + error + ", caused by " + error.getCause());
            return StreamThreadExceptionResponse.REPLACE_THREAD;
        });
        streams.start();
    }

    /** Waits for `count` committed messages in partition 0, and lists their values by key. */
    private void readCounts(String topic, int count, ObjectNode counts) {
        Map<String, Object> config = Map.of("bootstrap.servers", brokers, "isolation.level", "read_committed", "auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new LongDeserializer())) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            for (int read = 0; read < count; ) {
                for (var record : consumer.poll(POLL)) {
                    counts.withArray(record.key()).add(record.value());
                    read++;
                }
            }
        }
    }
}
