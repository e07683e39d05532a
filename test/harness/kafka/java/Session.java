/*
 * Owns one JVM that runs many client jobs: reads one JSON object a line on stdin ({"id", "command", ...})
 * and answers each with one line ({"id", "ok", ...}); a long job also writes {"id", "event"} lines.
 * Commands run side by side. The end of stdin ends the JVM, so it never outlives the test.
 */

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public final class Session {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final PrintStream OUT = System.out;

    private final String brokers;
    private final String controllers;
    private final Map<Long, Thread> jobs = new ConcurrentHashMap<>();
    private final Map<String, KafkaProducer<String, String>> openProducers = new ConcurrentHashMap<>();
    private final Map<String, Traffic> traffic = new ConcurrentHashMap<>();
    private Admin brokerAdmin;
    private Admin controllerAdmin;
    private volatile Commits commits;

    private Session(String brokers, String controllers) {
        this.brokers = brokers;
        this.controllers = controllers;
    }

    /** Arguments: brokers' bootstrap list, controllers' bootstrap list ("-" for none). */
    public static void main(String[] args) throws Exception {
        Session session = new Session(args[0], args[1]);
        ExecutorService pool = Executors.newCachedThreadPool(work -> {
            Thread thread = new Thread(work);
            thread.setDaemon(true);
            return thread;
        });
        write(JSON.createObjectNode().put("ready", true));
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            JsonNode command = JSON.readTree(line);
            if (command.get("command").asText().equals("quit")) {
                break;
            }
            pool.execute(() -> session.answer(command));
        }
        System.exit(0);
    }

    private void answer(JsonNode command) {
        long id = command.get("id").asLong();
        ObjectNode answer = JSON.createObjectNode().put("id", id);
        jobs.put(id, Thread.currentThread());
        try {
            run(command, answer);
            answer.put("ok", true);
        } catch (Throwable error) {
            Throwable cause = error instanceof ExecutionException ? error.getCause() : error;
            answer.put("ok", false).put("error", cause.getClass().getSimpleName());
            answer.put("message", String.valueOf(cause.getMessage()));
        } finally {
            // Under the lock that `stop` takes, so that an interrupt never reaches a thread's next job.
            synchronized (jobs) {
                jobs.remove(id);
                Thread.interrupted();
            }
        }
        write(answer);
    }

    private void run(JsonNode command, ObjectNode answer) throws Exception {
        switch (command.get("command").asText()) {
            case "create" -> create(command, command.get("topic").asText());
            case "create-until-stopped" -> createUntilStopped(command, answer);
            case "time-creation" -> timeCreation(command, answer);
            case "delete" -> admin(command).deleteTopics(List.of(command.get("topic").asText())).all().get();
            case "topics" -> admin(command).listTopics().names().get().stream().sorted()
                .forEach(answer.putArray("topics")::add);
            case "describe" -> describe(command, answer);
            case "cluster" -> cluster(command, answer);
            case "quorum" -> quorum(command, answer);
            case "produce" -> produce(command, answer);
            case "consume" -> consume(command, answer);
            case "transact" -> transact(command, answer);
            case "elect-preferred" -> admin(command).electLeaders(ElectionType.PREFERRED, null).partitions().get();
            case "start-traffic" -> traffic.put(command.get("topic").asText(), new Traffic(brokers, command).start());
            case "take-waits" -> traffic.get(command.get("topic").asText()).takeWaits(answer.putObject("waits"));
            case "count-lost" -> answer.put("lost", traffic.get(command.get("topic").asText()).countLost());
            case "start-commits" -> commits = new Commits(brokers, command);
            case "take-commit-waits" -> commits.takeWaits(answer.putObject("waits"));
            case "stop" -> {
                synchronized (jobs) {
                    Thread job = jobs.get(command.get("job").asLong());
                    if (job != null) {
                        job.interrupt();
                    }
                }
            }
            default -> throw new IllegalArgumentException("unknown command");
        }
    }

    private void create(JsonNode command, String topic) throws Exception {
        Map<String, String> configs = new HashMap<>();
        command.path("configs").properties().forEach(e -> configs.put(e.getKey(), e.getValue().asText()));
        Map<Integer, List<Integer>> assignments = new HashMap<>();
        command.path("assignments").forEach(ids -> assignments.put(assignments.size(), List.of(JSON.convertValue(ids, Integer[].class))));
        NewTopic topicToCreate = assignments.isEmpty()
            ? new NewTopic(topic, command.get("partitions").asInt(), (short) command.get("replicationFactor").asInt())
            : new NewTopic(topic, assignments);
        admin(command).createTopics(List.of(topicToCreate.configs(configs))).all().get();
    }

    private void createUntilStopped(JsonNode command, ObjectNode answer) throws Exception {
        long id = command.get("id").asLong();
        ArrayNode failed = answer.putArray("failed");
        String attempted = null;
        try {
            for (int i = 0; ; i++) {
                attempted = command.get("prefix").asText() + "-" + i;
                ObjectNode event = JSON.createObjectNode().put("topic", attempted);
                try {
                    create(command, attempted);
                    event.put("acknowledged", true);
                } catch (ExecutionException error) {
                    event.put("acknowledged", false).put("error", error.getCause().toString());
                    failed.add(attempted);
                }
                attempted = null;
                event.put("endMs", System.nanoTime() / 1_000_000);
                write(JSON.createObjectNode().put("id", id).set("event", event));
                Thread.sleep(command.get("intervalMs").asLong());
            }
        } catch (InterruptedException stopped) {
            if (attempted != null) {
                failed.add(attempted);
            }
        }
    }

    private void timeCreation(JsonNode command, ObjectNode answer) throws Exception {
        String prefix = "timed-" + command.get("id") + "-";
        var topics = IntStream.range(0, command.get("topics").asInt()).mapToObj(i -> prefix + i).toList();
        var remaining = new ConcurrentLinkedQueue<>(topics);
        var admins = new ArrayList<Admin>();
        ExecutorService pool = Executors.newCachedThreadPool();
        try {
            var clients = new ArrayList<Callable<Void>>();
            while (clients.size() < command.get("clients").asInt()) {
                Admin admin = Admin.create(Map.of("bootstrap.servers", brokers));
                admins.add(admin);
                // The time must not include the client's first search for the brokers.
                admin.describeCluster().nodes().get();
                clients.add(() -> {
                    for (String topic = remaining.poll(); topic != null; topic = remaining.poll()) {
                        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 3))).all().get();
                    }
                    return null;
                });
            }
            long startNs = System.nanoTime();
            for (var client : pool.invokeAll(clients)) {
                client.get();
            }
            answer.put("elapsedMs", (System.nanoTime() - startNs) / 1e6);
        } finally {
            pool.shutdown();
            admins.forEach(Admin::close);
        }
        admin(command).deleteTopics(topics).all().get();
        while (hasLogs(admin(command), prefix)) {
            Thread.sleep(250);
        }
    }

    private static boolean hasLogs(Admin admin, String topicPrefix) throws Exception {
        var brokerIds = admin.describeCluster().nodes().get().stream().map(Node::id).toList();
        return admin.describeLogDirs(brokerIds).allDescriptions().get().values().stream()
            .flatMap(directories -> directories.values().stream())
            .flatMap(directory -> directory.replicaInfos().keySet().stream())
            .anyMatch(partition -> partition.topic().startsWith(topicPrefix));
    }

    private void describe(JsonNode command, ObjectNode answer) throws Exception {
        String topic = command.get("topic").asText();
        var description = admin(command).describeTopics(List.of(topic)).allTopicNames().get().get(topic);
        answer.put("topicId", description.topicId().toString());
        ArrayNode partitions = answer.putArray("partitions");
        description.partitions().forEach(partition -> {
            ObjectNode entry = partitions.addObject().put("partition", partition.partition());
            entry.put("leader", partition.leader() == null ? -1 : partition.leader().id());
            ids(entry.putArray("replicas"), partition.replicas());
            ids(entry.putArray("isr"), partition.isr());
            ids(entry.putArray("elr"), partition.elr() == null ? List.of() : partition.elr());
        });
    }

    private void cluster(JsonNode command, ObjectNode answer) throws Exception {
        var cluster = admin(command).describeCluster();
        answer.put("clusterId", cluster.clusterId().get());
        answer.put("controller", cluster.controller().get() == null ? -1 : cluster.controller().get().id());
        ids(answer.putArray("nodes"), cluster.nodes().get());
    }

    private void quorum(JsonNode command, ObjectNode answer) throws Exception {
        QuorumInfo quorum = admin(command).describeMetadataQuorum().quorumInfo().get();
        answer.put("leader", quorum.leaderId()).put("epoch", quorum.leaderEpoch());
        answer.put("highWatermark", quorum.highWatermark());
        replicas(answer.putArray("voters"), quorum.voters());
        replicas(answer.putArray("observers"), quorum.observers());
    }

    private void produce(JsonNode command, ObjectNode answer) throws Exception {
        String topic = command.get("topic").asText();
        String prefix = command.get("prefix").asText();
        // Without a count the job goes on until it is stopped.
        int count = command.path("count").asInt(Integer.MAX_VALUE);
        long intervalMs = command.path("intervalMs").asLong();
        var acknowledged = new ConcurrentSkipListSet<Integer>();
        var failures = new AtomicInteger();
        var lastError = new AtomicReference<>("");
        try (var producer = new KafkaProducer<String, String>(producerConfig(command))) {
            int sent = 0;
            try {
                while (sent < count) {
                    int index = sent;
                    String key = command.path("hasKeys").asBoolean() ? String.valueOf(index) : null;
                    producer.send(new ProducerRecord<>(topic, key, prefix + "-" + index), (metadata, error) -> {
                        if (error == null) {
                            acknowledged.add(index);
                        } else {
                            failures.incrementAndGet();
                            lastError.set(error.toString());
                        }
                    });
                    sent++;
                    if (intervalMs > 0) {
                        Thread.sleep(intervalMs);
                    }
                }
            } catch (InterruptedException | org.apache.kafka.common.errors.InterruptException stopped) {
                Thread.interrupted();
            }
            producer.flush();
            answer.put("sent", sent);
        }
        ranges(answer.putArray("acknowledged"), acknowledged);
        answer.put("failures", failures.get()).put("lastError", lastError.get());
    }

    private void transact(JsonNode command, ObjectNode answer) throws Exception {
        String topic = command.get("topic").asText();
        String prefix = command.get("prefix").asText();
        int perTransaction = command.get("messagesPerTransaction").asInt();
        int abortEvery = command.path("abortEvery").asInt();
        Properties config = producerConfig(command);
        String id = command.get("transactionalId").asText();
        config.put("transactional.id", id);
        var committed = new TreeSet<Integer>();
        int aborted = 0;
        var open = openProducers.remove(id);
        var producer = open == null ? new KafkaProducer<String, String>(config) : open;
        try {
            if (open == null) {
                producer.initTransactions();
            }
            for (int n = 0; n < command.get("transactions").asInt(); n++) {
                producer.beginTransaction();
                var indices = new TreeSet<Integer>();
                for (int m = 0; m < perTransaction; m++) {
                    int index = n * perTransaction + m;
                    producer.send(new ProducerRecord<>(topic, prefix + "-" + index));
                    indices.add(index);
                }
                if (abortEvery > 0 && n % abortEvery == abortEvery - 1) {
                    // What is not sent yet is dropped by an abort: flush so that aborted data reaches the log.
                    producer.flush();
                    producer.abortTransaction();
                    aborted++;
                } else {
                    producer.commitTransaction();
                    committed.addAll(indices);
                }
            }
        } finally {
            if (command.path("staysOpen").asBoolean()) {
                openProducers.put(id, producer);
            } else {
                producer.close();
            }
        }
        ranges(answer.putArray("committed"), committed);
        answer.put("aborted", aborted);
    }

    private void consume(JsonNode command, ObjectNode answer) throws Exception {
        Properties config = clientConfig(brokers, command);
        config.put("key.deserializer", StringDeserializer.class.getName());
        config.put("value.deserializer", StringDeserializer.class.getName());
        config.put("group.id", command.get("group").asText());
        config.put("auto.offset.reset", "earliest");
        config.put("enable.auto.commit", "false");
        config.put("isolation.level", command.path("isolation").asText("read_uncommitted"));
        int count = command.get("count").asInt();
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(command.get("timeoutMs").asLong());
        Map<String, TreeSet<Integer>> received = new TreeMap<>();
        int consumed = 0;
        int duplicates = 0;
        try (var consumer = new KafkaConsumer<String, String>(config)) {
            consumer.subscribe(List.of(command.get("topic").asText()));
            while (consumed < count && System.nanoTime() < deadline) {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(200))) {
                    int dash = record.value().lastIndexOf('-');
                    int index = Integer.parseInt(record.value().substring(dash + 1));
                    consumed++;
                    if (!received.computeIfAbsent(record.value().substring(0, dash), k -> new TreeSet<>()).add(index)) {
                        duplicates++;
                    }
                }
            }
            consumer.commitSync();
        }
        answer.put("consumed", consumed).put("duplicates", duplicates);
        ObjectNode byPrefix = answer.putObject("received");
        received.forEach((prefix, indices) -> ranges(byPrefix.putArray(prefix), indices));
    }

    private Properties producerConfig(JsonNode command) {
        Properties config = clientConfig(brokers, command);
        config.put("key.serializer", StringSerializer.class.getName());
        config.put("value.serializer", StringSerializer.class.getName());
        config.putIfAbsent("acks", "all");
        config.putIfAbsent("linger.ms", "5");
        return config;
    }

    private static Properties clientConfig(String bootstrap, JsonNode command) {
        Properties config = new Properties();
        config.put("bootstrap.servers", bootstrap);
        // A broker under fault tests is often away: look for it again soon.
        config.put("reconnect.backoff.max.ms", "500");
        config.put("metadata.max.age.ms", "5000");
        command.path("client").properties().forEach(e -> config.put(e.getKey(), e.getValue().asText()));
        return config;
    }

    private synchronized Admin admin(JsonNode command) {
        if (command.path("via").asText().equals("controllers")) {
            if (controllerAdmin == null) {
                Properties config = clientConfig("", command);
                config.remove("bootstrap.servers");
                config.put("bootstrap.controllers", controllers);
                controllerAdmin = Admin.create(config);
            }
            return controllerAdmin;
        }
        if (brokerAdmin == null) {
            brokerAdmin = Admin.create(clientConfig(brokers, command));
        }
        return brokerAdmin;
    }

    private static void ids(ArrayNode array, Collection<Node> nodes) {
        nodes.forEach(node -> array.add(node.id()));
    }

    private static void replicas(ArrayNode array, List<QuorumInfo.ReplicaState> states) {
        for (QuorumInfo.ReplicaState state : states) {
            array.addObject().put("id", state.replicaId()).put("logEndOffset", state.logEndOffset());
        }
    }

    /** Writes ascending numbers as [first, last] pairs, both inclusive. */
    private static void ranges(ArrayNode array, Collection<Integer> ascending) {
        Integer first = null;
        Integer last = null;
        for (Integer index : ascending) {
            if (first != null && index == last + 1) {
                last = index;
                continue;
            }
            if (first != null) {
                array.addArray().add(first).add(last);
            }
            first = index;
            last = index;
        }
        if (first != null) {
            array.addArray().add(first).add(last);
        }
    }

    private static void write(JsonNode line) {
        synchronized (OUT) {
            OUT.println(line);
            OUT.flush();
        }
    }
}

/** Producers and a consumer with Kafka's defaults, and the times of each message. The value of a message is its index. */
final class Traffic {
    private record Message(long sentMs, CompletableFuture<Result> result, CompletableFuture<Long> consumedMs) {}

    /** The error is null for an acknowledgement. */
    private record Result(long atMs, Exception error) {}

    private final String brokers;
    private final String topic;
    private final int partitions;
    private final long intervalMs;
    private final String acks;
    private final int producerCount;
    private final List<KafkaProducer<String, String>> producers = new ArrayList<>();
    private final Map<Integer, Message> messages = new ConcurrentHashMap<>();
    private final CompletableFuture<Void> crash = new CompletableFuture<>();
    private final CompletableFuture<Void> assigned = new CompletableFuture<>();
    private int reported;

    Traffic(String brokers, JsonNode command) {
        this.brokers = brokers;
        topic = command.get("topic").asText();
        partitions = command.get("partitions").asInt();
        intervalMs = command.get("intervalMs").asLong();
        acks = command.path("acks").asText("all");
        producerCount = command.path("producers").asInt(1);
    }

    Traffic start() throws Exception {
        Executors.newSingleThreadExecutor().execute(reportingCrash(this::consume));
        // Brokers create the logs of the topic before those of the group. Earlier messages would only be retried.
        await(assigned);
        Map<String, Object> config = Map.of("bootstrap.servers", brokers, "acks", acks);
        while (producers.size() < producerCount) {
            producers.add(new KafkaProducer<>(config, new StringSerializer(), new StringSerializer()));
        }
        // A partition that does not know the producer accepts any sequence number. If a fault lets the second batch overtake
        // the first one, the first one is refused until it expires.
        while (messages.size() < partitions * producerCount) {
            send();
        }
        producers.forEach(KafkaProducer::flush);
        Executors.newSingleThreadScheduledExecutor()
            .scheduleWithFixedDelay(reportingCrash(this::send), 0, intervalMs, TimeUnit.MILLISECONDS);
        return this;
    }

    synchronized void takeWaits(ObjectNode waits) throws Exception {
        int end = messages.size() + 1;
        while (messages.size() < end) {
            Thread.sleep(intervalMs);
        }
        ArrayNode failedSends = waits.put("sent", end - reported).putArray("failedSends");
        long producerWaitMs = 0;
        long consumerWaitMs = 0;
        for (; reported < end; reported++) {
            Message message = messages.get(reported);
            Result result = await(message.result());
            producerWaitMs = Math.max(producerWaitMs, result.atMs() - message.sentMs());
            if (result.error() == null) {
                consumerWaitMs = Math.max(consumerWaitMs, await(message.consumedMs()) - message.sentMs());
            } else {
                failedSends.add(result.error().toString());
            }
        }
        waits.put("producerWaitMs", producerWaitMs).put("consumerWaitMs", consumerWaitMs);
    }

    int countLost() {
        var missing = new TreeSet<Integer>();
        messages.forEach((index, message) -> {
            if (message.result().isDone() && message.result().join().error() == null) {
                missing.add(index);
            }
        });
        var all = IntStream.range(0, partitions).mapToObj(index -> new TopicPartition(topic, index)).toList();
        try (var consumer = consumer(Map.of())) {
            consumer.assign(all);
            var endOffsets = consumer.endOffsets(all);
            while (all.stream().anyMatch(partition -> consumer.position(partition) < endOffsets.get(partition))) {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> missing.remove(Integer.valueOf(record.value())));
            }
        }
        return missing.size();
    }

    private void send() {
        int index = messages.size();
        var message = new Message(nowMs(), new CompletableFuture<>(), new CompletableFuture<>());
        messages.put(index, message);
        producers.get(index % producerCount).send(
            new ProducerRecord<>(topic, index % partitions, null, String.valueOf(index)),
            (metadata, error) -> message.result().complete(new Result(nowMs(), error)));
    }

    private void consume() {
        var consumer = consumer(Map.of("group.id", topic));
        consumer.subscribe(List.of(topic));
        while (true) {
            for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
                messages.get(Integer.valueOf(record.value())).consumedMs().complete(nowMs());
            }
            if (!assigned.isDone() && consumer.assignment().size() == partitions) {
                assigned.complete(null);
            }
        }
    }

    private KafkaConsumer<String, String> consumer(Map<String, Object> own) {
        Map<String, Object> config = new HashMap<>(own);
        config.put("bootstrap.servers", brokers);
        config.put("auto.offset.reset", "earliest");
        return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    }

    private Runnable reportingCrash(Runnable work) {
        return () -> {
            try {
                work.run();
            } catch (RuntimeException error) {
                crash.completeExceptionally(error);
            }
        };
    }

    /** Throws if a client has crashed. */
    private <T> T await(CompletableFuture<T> future) throws Exception {
        CompletableFuture.anyOf(crash, future).get();
        return future.get();
    }

    private static long nowMs() {
        return System.nanoTime() / 1_000_000;
    }
}

/** Clients that need a coordinator. Each partition of a topic has a transactional producer, and a group that commits its offsets. */
final class Commits {
    /** Repeats one call on its own thread, and keeps the longest duration. */
    private final class Client {
        final AtomicLong longestMs = new AtomicLong();
        volatile CompletableFuture<Void> nextResult = new CompletableFuture<>();

        Client(Runnable prepare, Runnable call, Runnable recover) {
            Executors.newSingleThreadScheduledExecutor().scheduleWithFixedDelay(() -> {
                try {
                    prepare.run();
                    time(call, recover);
                } catch (RuntimeException error) {
                    nextResult.completeExceptionally(error);
                    throw error;
                }
                var result = nextResult;
                nextResult = new CompletableFuture<>();
                result.complete(null);
            }, 0, intervalMs, TimeUnit.MILLISECONDS);
        }

        private void time(Runnable call, Runnable recover) {
            long startNs = System.nanoTime();
            try {
                call.run();
            } catch (KafkaException error) {
                failures.add(error.toString());
                recover.run();
            }
            longestMs.accumulateAndGet((System.nanoTime() - startNs) / 1_000_000, Math::max);
        }
    }

    private final long intervalMs;
    private final List<Client> groups = new ArrayList<>();
    private final List<Client> transactions = new ArrayList<>();
    private final ConcurrentLinkedQueue<String> failures = new ConcurrentLinkedQueue<>();
    private final AtomicInteger rebalances = new AtomicInteger();

    Commits(String brokers, JsonNode command) {
        String topic = command.get("topic").asText();
        intervalMs = command.get("intervalMs").asLong();
        for (int partition = 0; partition < command.get("partitions").asInt(); partition++) {
            transactions.add(transact(brokers, topic, partition));
            groups.add(commitOffsets(brokers, topic, topic + "-" + partition));
        }
    }

    synchronized void takeWaits(ObjectNode waits) throws Exception {
        var clients = Stream.concat(groups.stream(), transactions.stream());
        for (var result : clients.map(client -> client.nextResult).toList()) {
            result.get();
        }
        ArrayNode offsetWaits = waits.putArray("offsetWaitsMs");
        groups.forEach(client -> offsetWaits.add(client.longestMs.getAndSet(0)));
        ArrayNode transactionWaits = waits.putArray("transactionWaitsMs");
        transactions.forEach(client -> transactionWaits.add(client.longestMs.getAndSet(0)));
        ArrayNode failed = waits.put("rebalances", rebalances.getAndSet(0)).putArray("failures");
        while (!failures.isEmpty()) {
            failed.add(failures.poll());
        }
    }

    private Client transact(String brokers, String topic, int partition) {
        Map<String, Object> config = Map.of("bootstrap.servers", brokers, "transactional.id", topic + "-" + partition);
        var producer = new AtomicReference<KafkaProducer<String, String>>();
        Runnable open = () -> {
            producer.set(new KafkaProducer<>(config, new StringSerializer(), new StringSerializer()));
            producer.get().initTransactions();
        };
        open.run();
        return new Client(() -> producer.get().beginTransaction(), () -> {
            producer.get().send(new ProducerRecord<>(topic, partition, null, "message"));
            producer.get().commitTransaction();
        }, () -> {
            // Some errors are fatal for a producer, so an application replaces it.
            producer.get().close(Duration.ZERO);
            open.run();
        });
    }

    private Client commitOffsets(String brokers, String topic, String group) {
        Map<String, Object> config = Map.of("bootstrap.servers", brokers, "group.id", group, "enable.auto.commit", false);
        var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topic), new ConsumerRebalanceListener() {
            public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
                rebalances.incrementAndGet();
            }

            public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}
        });
        return new Client(() -> {
            // Without partitions, a commit would return at once.
            do {
                consumer.poll(Duration.ofMillis(10));
            } while (consumer.assignment().isEmpty());
        }, consumer::commitSync, () -> {});
    }
}
