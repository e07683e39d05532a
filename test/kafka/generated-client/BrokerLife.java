import java.util.List;
import java.util.Map;
import org.openapitools.client.*;
import org.openapitools.client.api.*;
import org.openapitools.client.model.*;

/** Takes broker 101 through its life with the generated types, and prints what it sees. Arguments: URL, token, cluster id. */
public class BrokerLife {
  private static final String TOPIC = "payments";
  private static String cluster;
  private static BrokersApi brokers;
  private static TopicsApi topics;

  public static void main(String[] args) throws Exception {
    ApiClient client = new ApiClient();
    client.updateBaseUri(args[0]);
    client.setRequestInterceptor(request -> request.header("Authorization", "Bearer " + args[1]));
    cluster = args[2];
    brokers = new BrokersApi(client);
    topics = new TopicsApi(client);

    KafkaBrokerRegistration first = register(101, null);
    KafkaBrokerRegistration follower = register(102, null);
    System.out.println("behind: " + heartbeat(first, -1, false).getWaitingFor().getReason());
    for (var broker : List.of(first, follower)) heartbeat(broker, broker.getBrokerEpoch(), false);
    var request = new CreateTopicRequest().topicName(TOPIC).replicasAssignments(Map.of("0", List.of(101, 102)));
    String topicId = topics.createTopic(cluster, request, null).getTopicId();
    print("created");

    changeIsr(topicId, first, List.of(first));
    print("shrunk");
    changeIsr(topicId, first, List.of(first, follower));
    print("expanded");
    var ids = new AllocateProducerIdsRequest().brokerEpoch(first.getBrokerEpoch());
    System.out.println("producer ids: " + brokers.allocateProducerIds(cluster, 101, ids).getSize());

    HeartbeatWait wait = heartbeat(first, first.getBrokerEpoch(), true).getWaitingFor();
    System.out.println("shutdown waits for: " + wait.getBrokerIds());
    heartbeat(follower, wait.getOffset(), false);
    System.out.println("may stop: " + heartbeat(first, wait.getOffset(), true).getShouldShutDown());
    print("stopped");

    KafkaBrokerRegistration second = register(101, first.getBrokerEpoch());
    System.out.println("fenced: " + heartbeat(second, second.getBrokerEpoch(), false).getIsFenced());
    changeIsr(topicId, follower, List.of(follower, second));
    print("returned");
    try {
      heartbeat(first, second.getBrokerEpoch(), false);
    } catch (ApiException refusal) {
      var error = client.getObjectMapper().readValue(refusal.getResponseBody(), org.openapitools.client.model.Error.class);
      System.out.println("old epoch: " + error.getErrorCode());
    }
  }

  private static KafkaBrokerRegistration register(int id, Long previousEpoch) throws ApiException {
    var listener = new RegisterBrokerRequestListenersInner().name("PLAINTEXT").host("127.0.0.1").port(9092);
    var request = new RegisterBrokerRequest().brokerId(id).addListenersItem(listener).previousBrokerEpoch(previousEpoch);
    return brokers.registerBroker(cluster, request, null);
  }

  private static KafkaBrokerHeartbeat heartbeat(KafkaBrokerRegistration broker, long offset, boolean stops) throws ApiException {
    var request = new SendHeartbeatRequest().brokerEpoch(broker.getBrokerEpoch()).currentMetadataOffset(offset).wantShutDown(stops);
    return brokers.sendHeartbeat(cluster, broker.getBrokerId(), request);
  }

  private static void changeIsr(String topicId, KafkaBrokerRegistration leader, List<KafkaBrokerRegistration> isr) throws ApiException {
    KafkaPartition partition = partition();
    var change = new ChangeIsrsRequestPartitionsInner().topicId(topicId).partitionId(0)
        .leaderEpoch(partition.getLeaderEpoch()).partitionEpoch(partition.getPartitionEpoch());
    for (var member : isr)
      change.addIsrItem(new ChangeIsrsRequestPartitionsInnerIsrInner().brokerId(member.getBrokerId()).brokerEpoch(member.getBrokerEpoch()));
    brokers.changeIsrs(cluster, leader.getBrokerId(), new ChangeIsrsRequest().brokerEpoch(leader.getBrokerEpoch()).addPartitionsItem(change));
  }

  private static KafkaPartition partition() throws ApiException {
    return topics.getPartition(cluster, TOPIC, 0, null, null);
  }

  private static void print(String step) throws ApiException {
    KafkaPartition partition = partition();
    System.out.println(step + ": leader " + partition.getLeaderId() + ", ISR " + partition.getIsr());
  }
}
