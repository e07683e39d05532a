/** Creates all invariants for one run. */

import { AcknowledgedIsCommitted } from "../invariant/clients/acknowledged-is-committed.ts";
import { AclsEnforced } from "../invariant/clients/acls-enforced.ts";
import { BoundedPeerCalls } from "../invariant/clients/bounded-peer-calls.ts";
import { Idempotency } from "../invariant/clients/idempotency.ts";
import { Linearizable } from "../invariant/clients/linearizable.ts";
import { OffsetsFollowTime } from "../invariant/clients/offsets-follow-time.ts";
import { TopicsAsRequested } from "../invariant/clients/topics-as-requested.ts";
import { ElectionSafety } from "../invariant/elections/election-safety.ts";
import { ElectionTimeoutHonored } from "../invariant/elections/election-timeout-honored.ts";
import { EpochMonotonic } from "../invariant/elections/epoch-monotonic.ts";
import { LeaderWithoutMajorityResigns } from "../invariant/elections/leader-without-majority-resigns.ts";
import { LegalRoles } from "../invariant/elections/legal-roles.ts";
import { OneVote } from "../invariant/elections/one-vote.ts";
import { VoterSets } from "../invariant/elections/voter-sets.ts";
import { CommittedAgreement } from "../invariant/log/committed-agreement.ts";
import { CommittedNotTruncated } from "../invariant/log/committed-not-truncated.ts";
import { CommittedOnMajority } from "../invariant/log/committed-on-majority.ts";
import { Convergence } from "../invariant/log/convergence.ts";
import { DeterministicState } from "../invariant/log/deterministic-state.ts";
import { Healed } from "../invariant/log/healed.ts";
import { HighWatermarkMonotonic } from "../invariant/log/high-watermark-monotonic.ts";
import { LeaderCompleteness } from "../invariant/log/leader-completeness.ts";
import { LogMatching } from "../invariant/log/log-matching.ts";
import { ObserversSeeCommitted } from "../invariant/log/observers-see-committed.ts";
import { OwnEpochFirst } from "../invariant/log/own-epoch-first.ts";
import { Snapshots } from "../invariant/log/snapshots.ts";
import { BrokerEpochs } from "../invariant/metadata/broker-epochs.ts";
import { BrokersRecover } from "../invariant/metadata/brokers-recover.ts";
import { CopiesSpareProducers } from "../invariant/metadata/copies-spare-producers.ts";
import { DelegationTokens } from "../invariant/metadata/delegation-tokens.ts";
import { DeletesByRightClock } from "../invariant/metadata/deletes-by-right-clock.ts";
import { FullSessionBeforeFencing } from "../invariant/metadata/full-session-before-fencing.ts";
import { HeartbeatsKeepSessions } from "../invariant/metadata/heartbeats-keep-sessions.ts";
import { Indexes } from "../invariant/metadata/indexes.ts";
import { LeaderEpochs } from "../invariant/metadata/leader-epochs.ts";
import { MessagesKept } from "../invariant/metadata/messages-kept.ts";
import { MinimumsAsSet } from "../invariant/metadata/minimums-as-set.ts";
import { Operations } from "../invariant/metadata/operations.ts";
import { OperationsComplete } from "../invariant/metadata/operations-complete.ts";
import { PartitionChanges } from "../invariant/metadata/partition-changes.ts";
import { PartitionsHaveLeaders } from "../invariant/metadata/partitions-have-leaders.ts";
import { PoliciesEnforced } from "../invariant/metadata/policies-enforced.ts";
import { ProducerIds } from "../invariant/metadata/producer-ids.ts";
import { Reassignments } from "../invariant/metadata/reassignments.ts";
import { Settings } from "../invariant/metadata/settings.ts";
import { TopicIdentity } from "../invariant/metadata/topic-identity.ts";
import { BoundedWork } from "../invariant/work/bounded-work.ts";
import type { Invariant } from "./observation.ts";

/**
 * Basic invariants come first, so that the cause of a failure is reported and not a consequence.
 */
export function everyInvariant(): Invariant[] {
  return [
    new EpochMonotonic(),
    new ElectionSafety(),
    new OneVote(),
    new LegalRoles(),
    new VoterSets(),
    new LogMatching(),
    new CommittedNotTruncated(),
    new LeaderCompleteness(),
    new HighWatermarkMonotonic(),
    new DeterministicState(),
    new CommittedAgreement(),
    new OwnEpochFirst(),
    new CommittedOnMajority(),
    new LeaderWithoutMajorityResigns(),
    new ElectionTimeoutHonored(),
    new BoundedPeerCalls(),
    new BoundedWork(),
    new Indexes(),
    new Snapshots(),
    new Convergence(),
    new Healed(),
    new BrokersRecover(),
    new ObserversSeeCommitted(),
    new AcknowledgedIsCommitted(),
    new TopicsAsRequested(),
    new DeletesByRightClock(),
    new Idempotency(),
    new TopicIdentity(),
    new BrokerEpochs(),
    new LeaderEpochs(),
    new MessagesKept(),
    new Reassignments(),
    new PartitionChanges(),
    new PartitionsHaveLeaders(),
    new MinimumsAsSet(),
    new CopiesSpareProducers(),
    new Settings(),
    new Operations(),
    new OperationsComplete(),
    new PoliciesEnforced(),
    new DelegationTokens(),
    new AclsEnforced(),
    new FullSessionBeforeFencing(),
    new HeartbeatsKeepSessions(),
    new ProducerIds(),
    new OffsetsFollowTime(),
    new Linearizable(),
  ];
}
