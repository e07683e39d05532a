/*
 * Tries to delete and shorten the topic "orders" with the admin client of Kafka 3.9, the last one with the old AlterConfigs, and to
 * create 3,000 topics in one request. Prints one line for each request.
 */

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

public final class PolicyChanges {
    /** Arguments: the address and the id of the broker, and the id of a broker that gets the replicas of the 3,000 topics. */
    @SuppressWarnings("deprecation")
    public static void main(String[] args) throws Exception {
        try (Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", args[0]))) {
            Uuid id = admin.describeTopics(List.of("orders")).allTopicNames().get().get("orders").topicId();
            print("by name", admin.deleteTopics(List.of("orders")).all());
            print("by id", admin.deleteTopics(TopicCollection.ofTopicIds(List.of(id))).all());
            Config other = new Config(List.of(new ConfigEntry("segment.ms", "60000")));
            print("old AlterConfigs", admin.alterConfigs(
                Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "orders"), other)).all());
            Collection<AlterConfigOp> lower = List.of(
                new AlterConfigOp(new ConfigEntry("log.retention.bytes", "1"), AlterConfigOp.OpType.SET));
            for (String broker : List.of("", args[1])) {
                print("default", admin.incrementalAlterConfigs(
                    Map.of(new ConfigResource(ConfigResource.Type.BROKER, broker), lower)).all());
            }

            Map<Integer, List<Integer>> replicas = Map.of(0, List.of(Integer.parseInt(args[2])));
            List<NewTopic> topics = IntStream.range(0, 3000).mapToObj(i -> new NewTopic("bulk-" + i, replicas)).toList();
            Map<String, Integer> counts = new TreeMap<>();
            for (KafkaFuture<Void> result : admin.createTopics(topics).values().values())
                counts.merge(outcome(result).split(":")[0], 1, Integer::sum);
            System.out.println("3,000 topics: " + counts);
        }
    }

    private static void print(String request, KafkaFuture<Void> result) throws InterruptedException {
        System.out.println(request + ": " + outcome(result));
    }

    private static String outcome(KafkaFuture<Void> result) throws InterruptedException {
        try {
            result.get();
            return "ok";
        } catch (ExecutionException error) {
            return error.getCause().getClass().getSimpleName() + ": " + error.getCause().getMessage();
        }
    }
}
