/**
 * Bugs of KRaft and related systems that this project must not have, with the test that would detect each of them or the
 * feature that the test needs.
 */

import { MEMBERSHIP_TICKETS } from "./membership-tickets.ts";
import { SNAPSHOT_TICKETS } from "./snapshot-tickets.ts";

/** A missing feature that the test needs. */
export type Later = "a lasting record of removals" | "metrics";

export type Coverage =
  /** Tests in this folder whose titles begin with the ticket. */
  | { readonly by: "scenario"; readonly file: string }
  /** A test in another folder. */
  | { readonly by: "elsewhere"; readonly file: string; readonly test: string }
  | { readonly by: "later"; readonly needs: Later };

export interface Ticket {
  readonly ticket: string;
  /** What the bug was. */
  readonly fact: string;
  readonly covered: Coverage;
}

type Facts = readonly (readonly [ticket: string, fact: string])[];

/** The tickets, each of them once. */
export const TICKETS: readonly Ticket[] = [
  ...coveredBy({ by: "scenario", file: "test/unit/regress/elections.test.ts" }, [
    [
      "KAFKA-10527",
      "A restarted leader led its epoch again and reused offsets with other records.",
    ],
    ["KAFKA-10661", "There was no role for a leader that had resigned."],
    ["KAFKA-15489", "A leader continued without fetches from a majority."],
    ["KAFKA-16144", "The check for a majority made a sole voter resign."],
    ["KAFKA-16531", "The check for a majority counted a leader that was not a voter."],
    ["KAFKA-17641", "A vote request increased the epoch of the voters before any vote."],
    ["KAFKA-17642", "There was no role for a voter that requests pre-votes."],
    ["KAFKA-18345", "Candidates repeated their elections in step, and none of them won."],
    [
      "KAFKA-16164",
      "A voter with a one-way connection repeatedly ended the epoch of a healthy leader.",
    ],
  ]),
  ...coveredBy({ by: "scenario", file: "test/unit/regress/observers.test.ts" }, [
    ["KAFKA-17067", "An observer could become a candidate."],
    ["KAFKA-17332", "An observer had not flushed its log, and resigning it threw an exception."],
    ["KAFKA-17751", "An expired timer was not reset, and the replica used the whole CPU."],
    ["KAFKA-19354", "An observer did not fetch from the leader that a response had named."],
    ["KAFKA-19605", "An observer polled without a pause after a timer had expired."],
    ["KAFKA-21657", "An observer polled without a pause while no voter responded."],
    ["KAFKA-20514", "An observer kept retrying an unreachable leader and no other voter."],
  ]),
  ...coveredBy({ by: "scenario", file: "test/unit/regress/replication.test.ts" }, [
    [
      "KAFKA-12619",
      "The high watermark was exposed at the start of the epoch, one record too early.",
    ],
    ["KAFKA-12460", "A follower truncated committed records."],
    ["KAFKA-12181", "The leader failed when a voter restarted without its log."],
    ["KAFKA-16530", "A leader that was not a voter counted its own log for the high watermark."],
    ["KAFKA-18723", "A follower appended batches of a later epoch than that of its leader."],
    ["KAFKA-15100", "A timer thread completed parked fetches, and diverging fetches were parked."],
    ["KAFKA-13959", "The high watermark was one fetch late, so brokers stayed fenced under load."],
  ]),
  ...coveredBy({ by: "scenario", file: "test/unit/regress/identity.test.ts" }, [
    [
      "KAFKA-12440",
      "Vote, epoch and snapshot requests were served without a check of the cluster id.",
    ],
    ["KAFKA-10817", "Fetches were served without a check of the cluster id."],
    ["KAFKA-13528", "Brokers were registered without a check of the cluster id."],
    ["KAFKA-17426", "A voter with a new disk was treated as the one before the loss of the disk."],
    ["KAFKA-17604", "DescribeQuorum lacked the endpoints of voters that were added later."],
  ]),
  ...coveredBy({ by: "scenario", file: "test/unit/regress/failover.test.ts" }, [
    ["KAFKA-17333", "A restarted leader reported itself as the leader."],
    ["KAFKA-16286", "Late listeners did not get the current leader and epoch."],
    ["KAFKA-15345", "With an empty log, a leader was announced before its epoch had started."],
    ["KAFKA-14035", "Reverting uncommitted state failed when a leader resigned."],
    ["KAFKA-15860", "The controllers' registrations were missing from the published state."],
    ["etcd-20418", "A process that had been suspended served a stale read."],
  ]),
  ...coveredBy({ by: "scenario", file: "test/unit/regress/storage.test.ts" }, [
    [
      "KAFKA-13884",
      "It was undefined whether a follower must store its log before the next fetch.",
    ],
    ["KAFKA-14104", "Batches were read from disk without a check of their checksum."],
    ["KAFKA-15412", "A stored election in an unknown format was not rejected."],
    ["KAFKA-14273", "The stored election was replaced while open, which some systems refuse."],
    [
      "KAFKA-13104",
      "A controller stopped after a fault, but its Raft replica remained the leader.",
    ],
    ["etcd-14370", "A sole member acknowledged writes before they were stored."],
  ]),
  ...coveredBy(
    {
      by: "elsewhere",
      file: "test/unit/controller/kafka/voter-impersonation.test.ts",
      test: "a follower that cannot decode a record rejects it without storing it",
    },
    [
      [
        "KAFKA-14275",
        "A standby skipped a record that it could not apply, and later became active without it.",
      ],
    ],
  ),
  ...coveredBy({ by: "scenario", file: "test/unit/regress/brokers.test.ts" }, [
    ["KAFKA-13916", "A leader could add a fenced replica to its ISR."],
    ["KAFKA-14154", "A controller with old state reported a newer partition leader as outdated."],
    ["KAFKA-16952", "A repeated registration of the same incarnation got a new broker epoch."],
    [
      "KAFKA-19130",
      "A new active controller created sessions for fenced brokers, which blocked new incarnations.",
    ],
    ["KAFKA-14204", "The records of one operation exceeded a batch, and the leader resigned."],
  ]),
  ...coveredBy({ by: "scenario", file: "test/unit/regress/unclean-shutdowns.test.ts" }, [
    ["KAFKA-18106", "After an unclean shutdown, partition changes lacked leader and epochs."],
    ["KAFKA-18635", "The controller did not check whether a broker had shut down cleanly."],
  ]),
  ...coveredBy({ by: "scenario", file: "test/unit/regress/topics.test.ts" }, [
    ["KAFKA-13324", "CreateTopics with validateOnly created topics."],
    ["KAFKA-13861", "CreatePartitions with validateOnly added partitions."],
    ["KAFKA-14129", "Partitions chosen by the client were accepted with gaps between them."],
    ["KAFKA-13743", "Topics whose names collide in metrics could be created."],
    ["KAFKA-14337", "A deleted topic still blocked colliding names."],
    ["KAFKA-14358", "A topic with the name of the metadata log could be created."],
    ["KAFKA-14996", "An operation too large for a batch crashed one controller after another."],
    ["KAFKA-14170", "Deleting a topic failed when some partition was offline."],
  ]),
  ...coveredBy({ by: "scenario", file: "test/unit/regress/checkers.test.ts" }, [
    ["KAFKA-12851", "A test waited for an offset without a guarantee that it would be reached."],
  ]),
  ...coveredBy({ by: "scenario", file: "test/unit/regress/acls.test.ts" }, [
    ["KAFKA-14435", "The default for resources without ACLs was applied to resources with ACLs."],
    ["KAFKA-14265", "An ACL for a short prefix hid the ACLs for longer prefixes."],
    ["KAFKA-13697", "An ACL for the operation ALL did not apply to every operation."],
    ["KAFKA-13698", "Hosts in ACLs were compared by name instead of by address."],
    ["KAFKA-13889", "An ACL that was created and deleted within one delta was mishandled."],
    ["KAFKA-13892", "A deletion with two filters that match the same ACL deleted it twice."],
  ]),
  ...coveredBy(
    {
      by: "elsewhere",
      file: "test/unit/controller/authorization/authorization.test.ts",
      test: "a controller that does not know the ACLs yet responds with a retriable error, except to super users",
    },
    [["KAFKA-13649", "Requests were authorized before the ACLs were loaded."]],
  ),
  ...coveredBy({ by: "scenario", file: "test/unit/regress/membership.test.ts" }, [
    ["KAFKA-20740", "A second change of the voters was accepted while the first was uncommitted."],
    ["KAFKA-19400", "A joining controller waited for a commit that needed its next fetch."],
    [
      "KAFKA-14077",
      "A voter with an empty disk helped to elect a leader without committed records.",
    ],
    ["KAFKA-17030", "A removed voter that had missed its removal never found the leader."],
    [
      "KAFKA-17608",
      "After a committed control record there was no state to revert to when a leader resigned.",
    ],
    [
      "KAFKA-18001",
      "The first UpdateRaftVoter after the upgrade of kraft.version crashed its sender.",
    ],
    ["KAFKA-21426", "An upgrade of the release made a static quorum dynamic."],
    ["KAFKA-17973", "Replicas stopped at a voter set that differed by more than one voter."],
    ["KAFKA-16927", "A follower refused further endpoints of the leader that it already followed."],
  ]),
  ...[...SNAPSHOT_TICKETS, ...MEMBERSHIP_TICKETS].flatMap(([file, test, facts]) =>
    coveredBy({ by: "elsewhere", file, test }, facts),
  ),
  ...coveredBy({ by: "later", needs: "a lasting record of removals" }, [
    ["KAFKA-19850", "A removed voter joined again automatically at once."],
  ]),
  ...coveredBy({ by: "later", needs: "metrics" }, [
    ["KAFKA-14457", "Metrics showed uncommitted state."],
  ]),
];

function coveredBy(covered: Coverage, facts: Facts): Ticket[] {
  return facts.map(([ticket, fact]) => ({ ticket, fact, covered }));
}
