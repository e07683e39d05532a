import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.metadata.placement.UsableBroker;
import org.apache.kafka.tools.reassign.ReassignPartitionsCommand;

/**
 * Runs the computation of `kafka-reassign-partitions.sh --generate` without brokers. Reads a JSON array of clusters, and prints for
 * each a line with the proposed replicas of its partitions, in the order of the input.
 */
public class GenerateAssignments {
    public static void main(String[] args) throws Exception {
        Method calculate = ReassignPartitionsCommand.class.getDeclaredMethod("calculateAssignment", Map.class, List.class);
        calculate.setAccessible(true);
        for (JsonNode cluster : new ObjectMapper().readTree(System.in)) {
            List<UsableBroker> brokers = new ArrayList<>();
            for (JsonNode broker : cluster.get("brokers")) {
                Optional<String> rack = Optional.ofNullable(broker.path("rack").textValue());
                brokers.add(new UsableBroker(broker.get("id").asInt(), rack, false));
            }
            Map<TopicPartition, List<Integer>> current = new LinkedHashMap<>();
            for (JsonNode topic : cluster.get("topics")) {
                int index = 0;
                for (JsonNode partition : topic.get("partitions")) {
                    List<Integer> replicas = new ArrayList<>();
                    partition.forEach(id -> replicas.add(id.asInt()));
                    current.put(new TopicPartition(topic.get("topicId").asText(), index++), replicas);
                }
            }
            Map<?, ?> proposed = (Map<?, ?>) calculate.invoke(null, current, brokers);
            System.out.println(current.keySet().stream().map(proposed::get).toList());
        }
    }
}
