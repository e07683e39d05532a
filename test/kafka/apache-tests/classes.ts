/** The classes of Apache Kafka 4.3.1 whose tests depend on the controller. */

export const CLASSES = [
  "kafka.admin.AddPartitionsTest",
  "kafka.admin.RemoteTopicCrudTest",
  "kafka.api.AuthorizerIntegrationTest",
  "kafka.api.DelegationTokenEndToEndAuthorizationWithOwnerTest",
  "kafka.api.PlaintextAdminIntegrationTest",
  "kafka.api.SaslSslAdminIntegrationTest",
  "kafka.server.AlterReplicaLogDirsRequestTest",
  "kafka.server.AlterUserScramCredentialsRequestNotAuthorizedTest",
  "kafka.server.AlterUserScramCredentialsRequestTest",
  "kafka.server.ApiVersionsRequestTest",
  "kafka.server.ApiVersionsResponseIntegrationTest",
  "kafka.server.ControllerMutationQuotaTest",
  "kafka.server.CreateTopicsRequestTest",
  "kafka.server.DelegationTokenRequestsOnPlainTextTest",
  "kafka.server.DelegationTokenRequestsTest",
  "kafka.server.DelegationTokenRequestsWithDisableTokenFeatureTest",
  "kafka.server.DeleteTopicsRequestTest",
  "kafka.server.DeleteTopicsRequestWithDeletionDisabledTest",
  "kafka.server.DescribeClusterRequestTest",
  "kafka.server.DescribeQuorumRequestTest",
  "kafka.server.DescribeUserScramCredentialsRequestNotAuthorizedTest",
  "kafka.server.DescribeUserScramCredentialsRequestTest",
  "kafka.server.DynamicConfigChangeTest",
  "kafka.server.LogDirFailureTest",
  "kafka.server.ReplicationQuotasTest",
  "kafka.server.ServerShutdownTest",
  "kafka.server.epoch.LeaderEpochIntegrationTest",
  "kafka.server.metadata.BrokerMetadataPublisherTest",
  "org.apache.kafka.admin.RemoteTopicCrudTest",
  "org.apache.kafka.clients.CreateTopicsRequestWithPolicyTest",
  "org.apache.kafka.clients.MetadataVersionIntegrationTest",
  "org.apache.kafka.clients.admin.AdminClientWithPoliciesIntegrationTest",
  "org.apache.kafka.clients.admin.AutoTopicCreationTest",
  "org.apache.kafka.clients.admin.DeleteTopicTest",
  "org.apache.kafka.clients.admin.DescribeAuthorizedOperationsTest",
  "org.apache.kafka.clients.admin.DescribeFeaturesTest",
  "org.apache.kafka.clients.admin.DynamicGroupConfigIntegrationTest",
  "org.apache.kafka.clients.admin.RackAwareAutoTopicCreationTest",
  "org.apache.kafka.clients.admin.StaticBrokerConfigTest",
  "org.apache.kafka.clients.producer.ProducerIntegrationTest",
  "org.apache.kafka.clients.producer.ProducerSendWhileDeletionTest",
  "org.apache.kafka.server.BootstrapControllersIntegrationTest",
  "org.apache.kafka.server.BrokerRegistrationRequestTest",
  "org.apache.kafka.server.CordonedLogDirsIntegrationTest",
  "org.apache.kafka.server.EligibleLeaderReplicasIntegrationTest",
  "org.apache.kafka.server.KRaftClusterTest",
  "org.apache.kafka.server.LogManagerIntegrationTest",
  "org.apache.kafka.server.MetadataRequestTest",
  "org.apache.kafka.server.ReconfigurableQuorumIntegrationTest",
  "org.apache.kafka.server.UncleanLeaderElectionTest",
  "org.apache.kafka.server.config.DynamicConfigTest",
  "org.apache.kafka.server.config.MinInSyncReplicasConfigTest",
  "org.apache.kafka.server.quota.ClientQuotasRequestTest",
  "org.apache.kafka.tiered.storage.integration.DeleteTopicTest",
  "org.apache.kafka.tiered.storage.integration.DisableRemoteLogOnTopicTest",
  "org.apache.kafka.tiered.storage.integration.EnableRemoteLogOnTopicTest",
  "org.apache.kafka.tiered.storage.integration.PartitionsExpandTest",
  "org.apache.kafka.tools.AclCommandTest",
  "org.apache.kafka.tools.ClusterToolTest",
  "org.apache.kafka.tools.ConfigCommandIntegrationTest",
  "org.apache.kafka.tools.FeatureCommandTest",
  "org.apache.kafka.tools.LeaderElectionCommandTest",
  "org.apache.kafka.tools.MetadataQuorumCommandTest",
  "org.apache.kafka.tools.TopicCommandTest",
  "org.apache.kafka.tools.UserScramCredentialsCommandTest",
  "org.apache.kafka.tools.reassign.ReassignPartitionsCommandTest",
  "unit.kafka.server.AllocateProducerIdsRequestTest",
];

/** The methods of the classes whose other tests concern only brokers. */
const SELECTED_METHODS: Readonly<Record<string, readonly string[]>> = {
  "kafka.api.AuthorizerIntegrationTest": [
    "testAuthorizationWithTopic.*",
    "testTopicIdAuthorization",
    "testCreateTopic.*",
    "testIncrementalAlter.*",
    "testCreatePermission.*",
    ".*DeleteTopics.*",
    ".*CreatePartitions.*",
    "testClusterId",
    "testAuthorizeByResourceType.*",
    "testDescribeTopic.*",
    "testHostAddressBasedAcls",
    "testPrefixAcls",
  ],
  "kafka.api.DelegationTokenEndToEndAuthorizationWithOwnerTest": [
    "test(Create|Describe|Renew|Expire).*",
    "testProduceConsumeViaAssign",
  ],
};

/**
 * These methods create tokens that last for seconds, and fail if the brokers need that long to load
 * them. `test:release` runs them at its end, on an idle machine.
 */
export const TIMED = {
  className: "kafka.api.SaslSslAdminIntegrationTest",
  methods: "testExpire.*",
};

/**
 * Methods that do not run with their class, and why. Most examine the Java objects or the files of
 * Apache's controller.
 */
const OMITTED_METHODS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "org.apache.kafka.server.KRaftClusterTest": {
    testControllerFailover: "casts the controller to its Java class",
    testOldBootstrapMetadataFile: "writes a bootstrap file",
    testReconfigureControllerClientQuotas: "reconfigures a plug-in",
    testSnapshotCount: "counts files",
    testStartupWithNonDefaultKControllerDynamicConfiguration: "examines a thread pool",
    testTimedOutHeartbeats: "pauses the event queue",
  },
  "org.apache.kafka.server.BootstrapControllersIntegrationTest": {
    "testIncrementalAlterConfigsBy.*": "sets and examines the connection limit of a controller",
  },
  "kafka.server.ControllerMutationQuotaTest": { testQuotaMetric: "reads a metric" },
  [TIMED.className]: { [TIMED.methods]: "needs an idle machine" },
};

/** A regular expression for the names of the methods that run. */
export function methodsOf(className: string): string {
  const omitted = Object.keys(OMITTED_METHODS[className] ?? {}).map((name) => `(?!${name}$)`);
  return `${omitted.join("")}(${SELECTED_METHODS[className]?.join("|") ?? ".*"})`;
}
