/** Bugs of KRaft in changes of the voters, formatting and starting, grouped by the test that would detect them. */

import type { Group } from "./snapshot-tickets.ts";

const VOTER_CHANGES = "test/unit/controller/quorum/voter-changes.test.ts";
const FORMAT = "test/unit/cli/format.test.ts";

export const MEMBERSHIP_TICKETS: readonly Group[] = [
  [
    VOTER_CHANGES,
    "AddRaftVoter with %j is refused",
    [
      ["KAFKA-20228", "A voter was added with the endpoints of another node."],
      ["KAFKA-21771", "A broker was accepted as a voter."],
    ],
  ],
  [
    VOTER_CHANGES,
    "a voter's new address is written only if the voter responds there",
    [
      [
        "KAFKA-20661",
        "A voter published an unreachable address, which prevented the next election.",
      ],
    ],
  ],
  [
    VOTER_CHANGES,
    "a quorum grows from one voter to five and shrinks to another one, and audits each change",
    [["KAFKA-18061", "A successful AddRaftVoter had an error message."]],
  ],
  [
    "test/unit/raft/voter-change.test.ts",
    "a leader changes no voter before it has committed in its epoch",
    [
      [
        "raft-dev-2015",
        "A membership change before the first commit of the epoch allowed two disjoint majorities.",
      ],
    ],
  ],
  [
    "test/unit/controller/membership/own-registration.test.ts",
    "a voter cannot be unregistered, and an observer registers again while it runs",
    [["KAFKA-20865", "An unregistered voter no longer limited the upgrades of features."]],
  ],
  [
    FORMAT,
    "%j with %j is refused before any change",
    [
      ["KAFKA-19489", "A controller with static voters could be formatted as a quorum of its own."],
      ["KAFKA-17794", "Controllers could be formatted without any voters, and waited silently."],
    ],
  ],
  [
    FORMAT,
    "%j with %j formats a %s directory",
    [
      ["KAFKA-18028", "Formatting without initial controllers chose kraft.version 0."],
      [
        "KAFKA-19719",
        "Formatting without initial controllers chose kraft.version 1 for a static quorum.",
      ],
    ],
  ],
  [
    "test/unit/controller/quorum/membership.test.ts",
    "the levels and credentials of the first leader count, and each controller registers the protocol of its listener",
    [
      ["KAFKA-17636", "Formatting dropped the SCRAM credentials."],
      ["KAFKA-17868", "Formatting dropped the feature levels."],
    ],
  ],
  [
    "test/process/cli/start.test.ts",
    "quorate start fails when another process uses the data folder",
    [["KAFKA-14557", "Two processes could use one metadata directory."]],
  ],
  [
    "test/process/bad-input.test.ts",
    "a broker that cannot read the finalized metadata.version is refused",
    [["KAFKA-18856", "A broker that was too old for the cluster hung at its start."]],
  ],
  [
    "test/unit/controller/quorum/heartbeats.test.ts",
    "a broker that sends heartbeats stays unfenced, and a silent one is fenced when the change ends",
    [["KAFKA-15441", "Heartbeats waited for a long change, and all brokers were fenced."]],
  ],
  [
    "test/unit/state/configs/decide-incremental-alter-configs.test.ts",
    "a stored config that a release has removed blocks no change, and can only be deleted",
    [["KAFKA-19851", "A stored config that a release had removed made each later change invalid."]],
  ],
  [
    "test/docs/runbook.long.test.ts",
    "every command of the runbook repairs the failure of its section",
    [
      [
        "KAFKA-20427",
        "A quorum could not be started after the addresses of all voters had changed.",
      ],
    ],
  ],
];
