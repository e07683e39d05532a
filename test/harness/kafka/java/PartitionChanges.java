import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.DirectoryId;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.metadata.PartitionChangeRecordJsonConverter;
import org.apache.kafka.controller.PartitionChangeBuilder;
import org.apache.kafka.metadata.LeaderRecoveryState;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.placement.PartitionAssignment;
import org.apache.kafka.server.common.MetadataVersion;

/**
 * Runs Apache's PartitionChangeBuilder without a controller. Each line of the input has a partition and the changes to try on it
 * (see test/kafka/elections/apache-builder.ts). Each line of the output has their records, with null where there is none.
 * The trigger "is-cancellation-unclean" returns a boolean instead.
 */
public class PartitionChanges {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Constructor<?> START =
        constructorOf("PartitionReassignmentReplicas", PartitionAssignment.class, PartitionAssignment.class);
    private static final Constructor<?> REVERT = constructorOf("PartitionReassignmentRevert", PartitionRegistration.class);

    public static void main(String[] args) throws Exception {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null;) {
            JsonNode state = JSON.readTree(line);
            PartitionRegistration partition = partitionOf(state.get("partition"));
            ArrayNode records = JSON.createArrayNode();
            for (JsonNode change : state.get("changes")) records.add(recordOf(partition, state, change));
            System.out.println(JSON.writeValueAsString(records));
        }
    }

    private static JsonNode recordOf(PartitionRegistration partition, JsonNode state, JsonNode change) throws Exception {
        if (change.get("trigger").asText().equals("is-cancellation-unclean"))
            return JSON.valueToTree(fieldOf(REVERT.newInstance(partition), "unclean"));
        var builder = new PartitionChangeBuilder(partition, Uuid.ZERO_UUID, 0, listOf(change.get("acceptable"))::contains,
            MetadataVersion.latestProduction(), state.get("minIsr").asInt(), state.get("hasElr").asBoolean());
        JsonNode directories = state.path("defaultDirectories");
        builder.setDefaultDirProvider(id -> Uuid.fromString(directories.path(String.valueOf(id)).asText(DirectoryId.UNASSIGNED.toString())));
        builder.setElection(PartitionChangeBuilder.Election.valueOf(change.get("mode").asText().toUpperCase(Locale.ROOT)));
        if (change.has("isr")) builder.setTargetIsr(listOf(change.get("isr")));
        if (change.has("leaderRecoveryState"))
            builder.setTargetLeaderRecoveryState(LeaderRecoveryState.of((byte) change.get("leaderRecoveryState").asInt()));
        if (change.has("uncleanShutdown")) builder.setUncleanShutdownReplicas(listOf(change.get("uncleanShutdown")));
        JsonNode assignment = change.get("assignment");
        if (assignment != null)
            builder.setDirectory(assignment.get("brokerId").asInt(), Uuid.fromString(assignment.get("directory").asText()));
        if (change.has("target")) start(builder, partition, listOf(change.get("target")));
        if (change.get("trigger").asText().equals("cancellation")) cancel(builder, partition);
        return builder.build()
            .map(record -> PartitionChangeRecordJsonConverter.write((PartitionChangeRecord) record.message(), record.version()))
            .orElse(null);
    }

    /** Like a controller, keeps the adding or removing replicas of a running reassignment if the new one has none. */
    private static void start(PartitionChangeBuilder builder, PartitionRegistration partition, List<Integer> target) throws Exception {
        Object move = START.newInstance(assignmentOf(Arrays.stream(partition.replicas).boxed().toList()), assignmentOf(target));
        List<Integer> removing = fieldOf(move, "removing");
        List<Integer> adding = fieldOf(move, "adding");
        builder.setTargetReplicas(fieldOf(move, "replicas"));
        if (!removing.isEmpty()) builder.setTargetRemoving(removing);
        if (!adding.isEmpty()) builder.setTargetAdding(adding);
    }

    private static void cancel(PartitionChangeBuilder builder, PartitionRegistration partition) throws Exception {
        Object revert = REVERT.newInstance(partition);
        builder.setTargetReplicas(fieldOf(revert, "replicas")).setTargetIsr(fieldOf(revert, "isr"));
        builder.setTargetRemoving(List.of()).setTargetAdding(List.of());
    }

    private static PartitionAssignment assignmentOf(List<Integer> replicas) {
        return new PartitionAssignment(replicas, id -> DirectoryId.UNASSIGNED);
    }

    private static PartitionRegistration partitionOf(JsonNode json) {
        List<Uuid> directories = new ArrayList<>();
        json.get("directories").forEach(id -> directories.add(Uuid.fromString(id.asText())));
        return new PartitionRegistration.Builder()
            .setReplicas(arrayOf(json.get("replicas")))
            .setDirectories(directories.toArray(Uuid[]::new))
            .setIsr(arrayOf(json.get("isr")))
            .setElr(arrayOf(json.get("elr")))
            .setLastKnownElr(arrayOf(json.get("lastKnownElr")))
            .setAddingReplicas(arrayOf(json.get("addingReplicas")))
            .setRemovingReplicas(arrayOf(json.get("removingReplicas")))
            .setLeader(json.get("leader").asInt())
            .setLeaderRecoveryState(LeaderRecoveryState.of((byte) json.get("leaderRecoveryState").asInt()))
            .setLeaderEpoch(json.get("leaderEpoch").asInt())
            .setPartitionEpoch(json.get("partitionEpoch").asInt())
            .build();
    }

    private static List<Integer> listOf(JsonNode json) {
        List<Integer> ids = new ArrayList<>();
        json.forEach(id -> ids.add(id.asInt()));
        return ids;
    }

    private static int[] arrayOf(JsonNode json) {
        return listOf(json).stream().mapToInt(id -> id).toArray();
    }

    /** The classes for reassignments are not public. */
    private static Constructor<?> constructorOf(String name, Class<?>... parameters) {
        try {
            Constructor<?> constructor = Class.forName("org.apache.kafka.controller." + name).getDeclaredConstructor(parameters);
            constructor.setAccessible(true);
            return constructor;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    @SuppressWarnings("unchecked")
    private static <T> T fieldOf(Object object, String name) throws ReflectiveOperationException {
        Field field = object.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return (T) field.get(object);
    }
}
