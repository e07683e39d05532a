import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.*;
import java.lang.reflect.*;
import java.nio.file.Files;
import java.util.Arrays;
import org.openapitools.client.*;

/**
 * Calls the generated methods that the standard input lists as JSON. Prints a line of JSON for each, with the result as the generated
 * types serialize it again, so that the test can compare it with the response.
 */
public class Reads {
  private static final ObjectMapper MAPPER = new ApiClient().getObjectMapper();

  public static void main(String[] args) throws Exception {
    for (JsonNode read : MAPPER.readTree(System.in)) {
      ObjectNode result = MAPPER.createObjectNode();
      try {
        call(read, result);
      } catch (InvocationTargetException failure) {
        if (failure.getCause() instanceof ApiException refusal && refusal.getCode() != 0) result.put("status", refusal.getCode());
        else if (!(failure.getCause() instanceof EndlessStream)) result.put("failure", failure.getCause().toString());
      }
      System.out.println(result);
    }
  }

  private static class EndlessStream extends RuntimeException {}

  private static void call(JsonNode read, ObjectNode result) throws Exception {
    ApiClient client = new ApiClient();
    client.updateBaseUri(read.get("url").asText());
    client.setRequestInterceptor(request -> request.header("Authorization", read.get("authorization").asText()));
    client.setResponseInterceptor(response -> {
      result.put("status", response.statusCode());
      if (!response.headers().firstValue("Content-Type").orElse("").equals("text/event-stream")) return;
      try (var events = new BufferedReader(new InputStreamReader(response.body()))) {
        var data = events.lines().filter(line -> line.startsWith("data: ")).limit(3).map(line -> line.substring(6));
        addItems(read, data.toList(), result);
      } catch (Exception failure) {
        result.put("failure", failure.toString());
      }
      throw new EndlessStream();
    });
    Class<?> api = Class.forName("org.openapitools.client.api." + read.get("api").asText());
    Method method = Arrays.stream(api.getMethods())
        .filter(one -> one.getName().equals(read.get("operationId").asText()))
        .min((a, b) -> a.getParameterCount() - b.getParameterCount()).orElseThrow();
    Object[] arguments = Arrays.stream(method.getParameters())
        .map(parameter -> MAPPER.convertValue(read.get("arguments").get(parameter.getName()), parameter.getType())).toArray();
    Object value = method.invoke(api.getConstructor(ApiClient.class).newInstance(client), arguments);
    if (!(value instanceof File file)) result.set("value", MAPPER.valueToTree(value));
    else if (read.has("itemType")) addItems(read, Files.readAllLines(file.toPath()), result);
    // The generated client deletes its file when the program ends.
    else result.put("file", Files.copy(file.toPath(), file.toPath().resolveSibling(method.getName())).toString());
  }

  private static void addItems(JsonNode read, Iterable<String> lines, ObjectNode result) throws Exception {
    Class<?> type = Class.forName("org.openapitools.client.model." + read.get("itemType").asText());
    for (String line : lines) result.withArray("value").add(MAPPER.<JsonNode>valueToTree(MAPPER.readValue(line, type)));
  }
}
