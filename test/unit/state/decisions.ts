/** The decisions and reads that take several steps, run to their end. */

import { complete, type Steps } from "../../../src/base/steps.ts";
import { decideCreateAcls as decideCreateAclsSteps } from "../../../src/state/acls/decide-create-acls.ts";
import { decideDeleteAcls as decideDeleteAclsSteps } from "../../../src/state/acls/decide-delete-acls.ts";
import { describeAcls as describeAclsSteps } from "../../../src/state/acls/describe-acls.ts";
import { decideAlterConfigs as decideAlterConfigsSteps } from "../../../src/state/configs/decide-alter-configs.ts";
import { decideIncrementalAlterConfigs as decideIncrementalAlterConfigsSteps } from "../../../src/state/configs/decide-incremental-alter-configs.ts";
import { describeConfigs as describeConfigsSteps } from "../../../src/state/configs/describe-configs.ts";
import { decideAlterUserScramCredentials as decideAlterUserScramCredentialsSteps } from "../../../src/state/credentials/decide-alter-user-scram-credentials.ts";
import { describeDelegationTokens as describeDelegationTokensSteps } from "../../../src/state/credentials/describe-delegation-tokens.ts";
import { describeUserScramCredentials as describeUserScramCredentialsSteps } from "../../../src/state/credentials/describe-user-scram-credentials.ts";
import { decideUpdateFeatures as decideUpdateFeaturesSteps } from "../../../src/state/features/decide-update-features.ts";
import { decideAlterPartitionReassignments as decideAlterPartitionReassignmentsSteps } from "../../../src/state/partitions/decide-alter-partition-reassignments.ts";
import { decideElectLeaders as decideElectLeadersSteps } from "../../../src/state/partitions/decide-elect-leaders.ts";
import { listPartitionReassignments as listPartitionReassignmentsSteps } from "../../../src/state/partitions/list-partition-reassignments.ts";
import { decideAlterClientQuotas as decideAlterClientQuotasSteps } from "../../../src/state/quotas/decide-alter-client-quotas.ts";
import { decideCreatePartitions as decideCreatePartitionsSteps } from "../../../src/state/topics/decide-create-partitions.ts";
import { decideCreateTopics as decideCreateTopicsSteps } from "../../../src/state/topics/decide-create-topics.ts";
import { decideDeleteTopics as decideDeleteTopicsSteps } from "../../../src/state/topics/decide-delete-topics.ts";

function completed<A extends readonly unknown[], T>(
  decide: (...args: A) => Steps<T>,
): (...args: A) => T {
  return (...args) => complete(decide(...args));
}

export const decideCreateAcls = completed(decideCreateAclsSteps);
export const decideDeleteAcls = completed(decideDeleteAclsSteps);
export const describeAcls = completed(describeAclsSteps);
export const decideAlterConfigs = completed(decideAlterConfigsSteps);
export const decideIncrementalAlterConfigs = completed(decideIncrementalAlterConfigsSteps);
export const describeConfigs = completed(describeConfigsSteps);
export const decideAlterUserScramCredentials = completed(decideAlterUserScramCredentialsSteps);
export const describeDelegationTokens = completed(describeDelegationTokensSteps);
export const describeUserScramCredentials = completed(describeUserScramCredentialsSteps);
export const decideAlterPartitionReassignments = completed(decideAlterPartitionReassignmentsSteps);
export const decideElectLeaders = completed(decideElectLeadersSteps);
export const listPartitionReassignments = completed(listPartitionReassignmentsSteps);
export const decideAlterClientQuotas = completed(decideAlterClientQuotasSteps);
export const decideCreatePartitions = completed(decideCreatePartitionsSteps);
export const decideCreateTopics = completed(decideCreateTopicsSteps);
export const decideDeleteTopics = completed(decideDeleteTopicsSteps);
export const decideUpdateFeatures = completed(decideUpdateFeaturesSteps);
