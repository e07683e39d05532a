/**
 * The methods of Apache's tests that fail with Quorate. docs/reference/kafka-differences.md has the
 * differences.
 */

interface KnownFailure {
  readonly reason: string;
  /** Matches the failure, so that the entry hides no other one. */
  readonly error: RegExp;
}

const JAVA_CLASS = {
  reason: "needs a policy or an authorizer in Java",
  error: /^quorate format refuses a Java class/,
};
const OLD_LEVEL = "expects a metadata.version below 3.9-IV0";
const OWN_AUTHORIZER = {
  reason: "needs its own authorizer, which allows the setup that the standard one denies",
  error: /TopicAuthorizationException/,
};
const TEXT_OF_4_3 = "expects the message of 4.3 for a group config; Quorate has that of 4.4";
const CONFIGS_OF_4_3 = "expects the config names of 4.3; Quorate has those of 4.4";
const SHORT_PASSWORD = "sends a salted password of 14 bytes, which Apache refuses too after 4.4";
const AS_ROOT = {
  reason: "expects that a broker cannot write a read-only file, which root can",
  error: /Did not expect the clean shutdown file to exist/,
};

/** A failed assertion in this line of the test's source. */
function failsAt(line: number, reason: string): KnownFailure {
  return { reason, error: new RegExp(`^\\w+\\.(java|scala):${line} .*AssertionFailedError`) };
}

/** By class and method. Every variant of such a method fails. */
export const KNOWN_FAILURES: Readonly<Record<string, Readonly<Record<string, KnownFailure>>>> = {
  "kafka.api.PlaintextAdminIntegrationTest": {
    testIncrementalAlterAndDescribeGroupConfigs: failsAt(1157, TEXT_OF_4_3),
  },
  "kafka.api.SaslSslAdminIntegrationTest": {
    testCreateTopicsResponseMetadataAndConfig: failsAt(607, CONFIGS_OF_4_3),
  },
  "kafka.server.AlterUserScramCredentialsRequestNotAuthorizedTest": {
    testAlterNothingNotAuthorized: OWN_AUTHORIZER,
    testAlterSomethingNotAuthorized: OWN_AUTHORIZER,
  },
  "kafka.server.AlterUserScramCredentialsRequestTest": {
    testAlterAndDescribe: failsAt(419, SHORT_PASSWORD),
    testAlterSameThingTwice: failsAt(419, SHORT_PASSWORD),
    testMetadataVersionTooLow: failsAt(414, OLD_LEVEL),
  },
  "kafka.server.ApiVersionsRequestTest": {
    testApiVersionsRequestThroughControllerListener: failsAt(63, OLD_LEVEL),
    testApiVersionsRequestValidationV0ThroughControllerListener: failsAt(
      102,
      "expects the APIs of 4.3; Quorate has those of 4.4",
    ),
  },
  "org.apache.kafka.clients.CreateTopicsRequestWithPolicyTest": {
    testErrorCreateTopicsRequests: JAVA_CLASS,
    testValidCreateTopicsRequests: JAVA_CLASS,
  },
  "org.apache.kafka.clients.MetadataVersionIntegrationTest": {
    testBasicMetadataVersionUpgrade: failsAt(43, OLD_LEVEL),
  },
  "org.apache.kafka.clients.admin.AdminClientWithPoliciesIntegrationTest": {
    testInvalidAlterConfigsDueToPolicy: JAVA_CLASS,
  },
  "org.apache.kafka.clients.admin.DescribeFeaturesTest": {
    testUnstableApiVersions: failsAt(110, OLD_LEVEL),
  },
  "org.apache.kafka.clients.admin.StaticBrokerConfigTest": {
    testInternalConfigsDoNotReturnForCreateTopics: failsAt(192, CONFIGS_OF_4_3),
    testInternalConfigsDoNotReturnForDescribeConfigs: failsAt(192, CONFIGS_OF_4_3),
  },
  "org.apache.kafka.server.BootstrapControllersIntegrationTest": {
    testQuotaConfigsIsReadOnlyShouldBeFalse: {
      reason:
        "sets replication throttles for a controller, which Quorate refuses because they have no effect",
      error: /Controller \d+ does not apply the dynamic config \S+\.throttled\.rate/,
    },
  },
  "org.apache.kafka.server.BrokerRegistrationRequestTest": {
    shouldRegisterWhenSupportedRangeAndNotMigrating: failsAt(103, OLD_LEVEL),
  },
  "org.apache.kafka.server.KRaftClusterTest": {
    testAuthorizerFailureFoundInControllerStartup: JAVA_CLASS,
    testDirectToControllerCommunicationFailsOnOlderMetadataVersion: failsAt(1401, OLD_LEVEL),
    testReconfigureControllerAuthorizer: JAVA_CLASS,
  },
  "org.apache.kafka.server.LogManagerIntegrationTest":
    process.getuid?.() === 0 ? { testIOExceptionOnLogSegmentCloseResultsInRecovery: AS_ROOT } : {},
  "org.apache.kafka.tools.ConfigCommandIntegrationTest": {
    testAlterStreamsGroupHeartbeatInterval: failsAt(350, TEXT_OF_4_3),
    testAlterStreamsGroupNumOfStandbyReplicas: failsAt(401, TEXT_OF_4_3),
    testAlterStreamsGroupSessionTimeout: failsAt(319, TEXT_OF_4_3),
  },
  "org.apache.kafka.tools.FeatureCommandTest": {
    testDescribeWithKRaft: failsAt(838, OLD_LEVEL),
    testDescribeWithKRaftAndBootstrapControllers: failsAt(838, OLD_LEVEL),
    testDescribeWithUnstableApiVersions: failsAt(838, OLD_LEVEL),
    testDescribeWithUnstableFeatureVersions: failsAt(838, OLD_LEVEL),
    testDowngradeMetadataVersionWithKRaft: failsAt(337, OLD_LEVEL),
    testDowngradeWithReleaseVersion: failsAt(401, OLD_LEVEL),
    testUpgradeMetadataVersionWithKraft: failsAt(318, OLD_LEVEL),
    testUpgradeWithReleaseVersion: failsAt(374, OLD_LEVEL),
  },
};
