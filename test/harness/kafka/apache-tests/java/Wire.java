package harness;

import java.io.*;
import java.lang.reflect.*;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.*;
import java.util.concurrent.*;
import kafka.server.ControllerServer;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.*;
import org.apache.kafka.common.acl.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.*;
import org.apache.kafka.controller.*;
import org.apache.kafka.metadata.BrokerRegistrationReply;
import org.apache.kafka.server.authorizer.*;

/** Kafka requests to Quorate, in place of the calls that tests make on the controller object. */
final class Wire {
    /** `login` has the username and the password for PLAIN; null without SASL. */
    record Endpoint(int port, Map<String, ?> login) {}

    private static <T extends AbstractResponse> T call(Endpoint endpoint, AbstractRequest request) {
        try (Socket socket = new Socket("127.0.0.1", endpoint.port)) {
            socket.setSoTimeout(30_000);
            if (endpoint.login != null) {
                byte[] message = ("\0" + endpoint.login.get("username") + "\0" + endpoint.login.get("password")).getBytes();
                exchange(socket, new SaslHandshakeRequest.Builder(new SaslHandshakeRequestData().setMechanism("PLAIN")).build());
                Wire.<SaslAuthenticateResponse>exchange(socket,
                    new SaslAuthenticateRequest.Builder(new SaslAuthenticateRequestData().setAuthBytes(message)).build()).error().maybeThrow();
            }
            return exchange(socket, request);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @SuppressWarnings("unchecked")
    private static <T extends AbstractResponse> T exchange(Socket socket, AbstractRequest request) throws IOException {
        RequestHeader header = new RequestHeader(request.apiKey(), request.version(), "harness", 1);
        ByteBuffer bytes = request.serializeWithHeader(header);
        socket.getOutputStream().write(ByteBuffer.allocate(4 + bytes.remaining()).putInt(bytes.remaining()).put(bytes).array());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return (T) AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
    }

    static boolean isAnswering(Endpoint endpoint) {
        try {
            call(endpoint, new ApiVersionsRequest.Builder().build());
            return true;
        } catch (UncheckedIOException e) {
            return false;
        }
    }

    static <T> T await(String what, Callable<T> attempt) {
        try {
            for (long end = System.currentTimeMillis() + 120_000; System.currentTimeMillis() < end; Thread.sleep(50)) {
                T result = attempt.call();
                if (result != null) return result;
            }
        } catch (Exception e) {
            throw new IllegalStateException("Harness: failed waiting for " + what, e);
        }
        throw new IllegalStateException("Harness: timed out waiting for " + what);
    }

    /** The description of the quorum if this endpoint is the leader's; else null. */
    private static DescribeQuorumResponseData.PartitionData describe(Endpoint endpoint) {
        try {
            var request = new DescribeQuorumRequest.Builder(DescribeQuorumRequest.singletonRequest(new TopicPartition("__cluster_metadata", 0)));
            var topics = Wire.<DescribeQuorumResponse>call(endpoint, request.build()).data().topics();
            var partition = topics.isEmpty() ? null : topics.get(0).partitions().get(0);
            return partition != null && partition.errorCode() == 0 && partition.highWatermark() > 0 ? partition : null;
        } catch (UncheckedIOException e) {
            return null;
        }
    }

    static DescribeQuorumResponseData.PartitionData leader(Quorum quorum) {
        return await("a leader", () -> quorum.ports.keySet().stream().map(quorum::endpointOf).map(Wire::describe)
            .filter(Objects::nonNull).findFirst().orElse(null));
    }

    private static Endpoint leaderEndpoint(Quorum quorum) {
        return quorum.endpointOf(leader(quorum).leaderId());
    }

    /** Changes go to Quorate; reads come from the observer's copy of Quorate's log. Anything else makes the test inapplicable. */
    @SuppressWarnings("unchecked")
    static Controller forwarding(Quorum quorum, ControllerServer server, Controller standby) {
        InvocationHandler handler = (proxy, method, args) -> {
            switch (method.getName()) {
                case "waitForReadyBrokers", "beginShutdown", "close", "toString", "hashCode", "equals":
                    return method.invoke(standby, args);
                case "isActive":
                    return quorum.isRunning(server.config().nodeId()) && leader(quorum).leaderId() == server.config().nodeId();
                case "curClaimEpoch":
                    return ((Controller) proxy).isActive() ? leader(quorum).leaderEpoch() : -1;
            }
            Object result = switch (method.getName()) {
                case "createAcls" -> createAcls(leaderEndpoint(quorum), (List<AclBinding>) args[1]);
                case "deleteAcls" -> deleteAcls(leaderEndpoint(quorum), (List<AclBindingFilter>) args[1]);
                case "incrementalAlterConfigs" -> alterConfigs(leaderEndpoint(quorum), (Map<ConfigResource, Map<String, Map.Entry<AlterConfigOp.OpType, String>>>) args[1], (Boolean) args[2]);
                case "registerBroker" -> {
                    BrokerRegistrationResponse response = call(leaderEndpoint(quorum), new BrokerRegistrationRequest.Builder((BrokerRegistrationRequestData) args[1]).build());
                    Errors.forCode(response.data().errorCode()).maybeThrow();
                    yield new BrokerRegistrationReply(response.data().brokerEpoch());
                }
                case "findAllTopicIds" -> topicIds(server);
                case "findTopicIds" -> {
                    Map<String, Uuid> known = topicIds(server);
                    Map<String, ResultOrError<Uuid>> found = new HashMap<>();
                    for (String name : (Collection<String>) args[1])
                        found.put(name, known.containsKey(name) ? ResultOrError.of(known.get(name)) : ResultOrError.of(new ApiError(Errors.UNKNOWN_TOPIC_OR_PARTITION)));
                    yield found;
                }
                default -> throw Hooks.abort("calls the Java method Controller." + method.getName());
            };
            Hooks.catchUp(server);
            return CompletableFuture.completedFuture(result);
        };
        return (Controller) Proxy.newProxyInstance(Wire.class.getClassLoader(), new Class<?>[] {Controller.class}, handler);
    }

    private static Map<String, Uuid> topicIds(ControllerServer server) {
        Hooks.catchUp(server);
        Map<String, Uuid> ids = new HashMap<>();
        server.metadataCache().currentImage().topics().topicsByName().forEach((name, topic) -> ids.put(name, topic.id()));
        return ids;
    }

    private static List<AclCreateResult> createAcls(Endpoint endpoint, List<AclBinding> acls) {
        var data = new CreateAclsRequestData().setCreations(acls.stream().map(CreateAclsRequest::aclCreation).toList());
        return Wire.<CreateAclsResponse>call(endpoint, new CreateAclsRequest.Builder(data).build()).results().stream()
            .map(one -> one.errorCode() == 0 ? AclCreateResult.SUCCESS : new AclCreateResult(Errors.forCode(one.errorCode()).exception(one.errorMessage()))).toList();
    }

    private static List<AclDeleteResult> deleteAcls(Endpoint endpoint, List<AclBindingFilter> filters) {
        var data = new DeleteAclsRequestData().setFilters(filters.stream().map(DeleteAclsRequest::deleteAclsFilter).toList());
        return Wire.<DeleteAclsResponse>call(endpoint, new DeleteAclsRequest.Builder(data).build()).filterResults().stream()
            .map(one -> one.errorCode() != 0 ? new AclDeleteResult(Errors.forCode(one.errorCode()).exception(one.errorMessage()))
                : new AclDeleteResult(one.matchingAcls().stream().map(acl -> new AclDeleteResult.AclBindingDeleteResult(DeleteAclsResponse.aclBinding(acl))).toList()))
            .toList();
    }

    private static Map<ConfigResource, ApiError> alterConfigs(Endpoint endpoint, Map<ConfigResource, Map<String, Map.Entry<AlterConfigOp.OpType, String>>> changes, boolean validateOnly) {
        var data = new IncrementalAlterConfigsRequestData().setValidateOnly(validateOnly);
        changes.forEach((resource, configs) -> {
            var entry = new IncrementalAlterConfigsRequestData.AlterConfigsResource().setResourceType(resource.type().id()).setResourceName(resource.name());
            configs.forEach((name, change) -> entry.configs().add(
                new IncrementalAlterConfigsRequestData.AlterableConfig().setName(name).setConfigOperation(change.getKey().id()).setValue(change.getValue())));
            data.resources().add(entry);
        });
        return IncrementalAlterConfigsResponse.fromResponseData(Wire.<IncrementalAlterConfigsResponse>call(endpoint, new IncrementalAlterConfigsRequest.Builder(data).build()).data());
    }
}
