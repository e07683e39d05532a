/*
 * Changes thousands of topics with Apache's admin client, each time in one request and without retries.
 * Prints one line for each request: how many topics have had which result.
 */

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.utils.Utils;

public final class BulkChanges {
    private static Admin admin;
    private static List<Integer> replicas;

    /** Arguments: the file with the properties of the client, and the id of the broker that gets all replicas. */
    public static void main(String[] args) throws Exception {
        admin = Admin.create(Utils.loadProps(args[0]));
        replicas = List.of(Integer.parseInt(args[1]));
        List<String> names = names("app-", 3000);
        Map<String, String> fiveConfigs = Map.of(
            "retention.ms", "1000", "retention.bytes", "1000", "segment.ms", "1000",
            "flush.ms", "1000", "flush.messages", "1000");
        String throttled = IntStream.range(0, 192)
            .mapToObj(i -> i / 3 + ":" + (101 + i % 3))
            .collect(Collectors.joining(","));

        print("create without permission", create(names("other-", 3000), Map.of()));
        print("create with 21,000 records", create(names, fiveConfigs));
        print("create", create(names, Map.of()));
        print("alter", alter(names, "retention.ms", "1000"));
        print("grow", grow(names));
        print("throttle", alter(names, "leader.replication.throttled.replicas", throttled));
        print("delete", admin.deleteTopics(names).topicNameValues());
        print("create with five configs", create(names("app-kept-", 1100), fiveConfigs));
        admin.close();
    }

    private static List<String> names(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }

    private static Map<?, KafkaFuture<Void>> create(List<String> names, Map<String, String> configs) {
        return admin.createTopics(
            names.stream().map(name -> new NewTopic(name, Map.of(0, replicas)).configs(configs)).toList()).values();
    }

    private static Map<?, KafkaFuture<Void>> alter(List<String> names, String config, String value) {
        Collection<AlterConfigOp> set = List.of(new AlterConfigOp(new ConfigEntry(config, value), AlterConfigOp.OpType.SET));
        return admin.incrementalAlterConfigs(names.stream()
            .collect(Collectors.toMap(name -> new ConfigResource(ConfigResource.Type.TOPIC, name), name -> set))).values();
    }

    private static Map<?, KafkaFuture<Void>> grow(List<String> names) {
        NewPartitions second = NewPartitions.increaseTo(2, List.of(replicas));
        return admin.createPartitions(names.stream().collect(Collectors.toMap(name -> name, name -> second))).values();
    }

    private static void print(String request, Map<?, KafkaFuture<Void>> results) throws InterruptedException {
        Map<String, Integer> counts = new TreeMap<>();
        for (KafkaFuture<Void> result : results.values()) {
            try {
                result.get();
                counts.merge("ok", 1, Integer::sum);
            } catch (ExecutionException error) {
                counts.merge(error.getCause().getClass().getSimpleName(), 1, Integer::sum);
            }
        }
        System.out.println(request + ": " + counts);
    }
}
