import java.util.List;
import org.openapitools.client.*;
import org.openapitools.client.api.*;
import org.openapitools.client.model.*;

/** Sends batches with the generated types, and prints their failures. Arguments: URL, token, cluster id. The topic payments must exist. */
public class Batches {
  public static void main(String[] args) throws Exception {
    ApiClient client = new ApiClient();
    client.updateBaseUri(args[0]);
    client.setRequestInterceptor(request -> request.header("Authorization", "Bearer " + args[1]));
    var mapper = client.getObjectMapper();
    String cluster = args[2];

    for (var principals : List.of(List.of("User:intern"), List.of("User:guest", "contractor"))) {
      var entries = principals.stream().map(Batches::denial).toList();
      var request = mapper.readValue("{\"data\":" + entries + "}", CreateAclsRequest.class);
      var failures = new SecurityApi(client).createAcls(cluster, request, null).getFailures();
      System.out.println("failed ACLs: " + failures.stream().map(one -> one.getIndex() + " " + one.getErrorCode()).toList());
    }

    for (var topics : List.of(List.of("payments"), List.of("payments", "absent"), List.of("absent", "missing"))) {
      var entries = topics.stream().map(Batches::retention).toList();
      var request = mapper.readValue("{\"data\":" + entries + "}", AlterConfigsOfTopicsRequest.class);
      try {
        var failures = new ConfigsApi(client).alterConfigsOfTopics(cluster, request, null).getFailures();
        System.out.println("failed topics: " + failures.stream().map(one -> one.getTopicName() + " " + one.getErrorCode()).toList());
      } catch (ApiException refusal) {
        var error = mapper.readValue(refusal.getResponseBody(), org.openapitools.client.model.Error.class);
        System.out.println("status " + refusal.getCode() + ": " + error.getFailures().stream().map(RefusedEntry::getTopicName).toList());
      }
    }
  }

  private static String denial(String principal) {
    return """
        {"resource_type": "TOPIC", "resource_name": "payments", "pattern_type": "LITERAL", "principal": "%s", "host": "*",
         "operation": "READ", "permission": "DENY"}""".formatted(principal);
  }

  private static String retention(String topic) {
    return """
        {"topic_name": "%s", "configs": [{"name": "retention.ms", "value": "1000"}]}""".formatted(topic);
  }
}
