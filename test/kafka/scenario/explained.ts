/**
 * Intended differences from Apache's controllers, each with its row in
 * docs/reference/kafka-differences.md.
 */

import type { Explanation } from "./compare.ts";

const VOTERS = "messages of AddRaftVoter and RemoveRaftVoter";
const REGISTRATION = "RegisterControllerRecord";
const OLDEST = "oldest metadata.version";
const REPEATED_VOTERS = "KRaftVersionRecord and VotersRecord after a failover";
const REFUSAL = "message of a denied ACL change";

export const EXPLAINED: readonly Explanation[] = [
  {
    row: OLDEST,
    step: /start broker 11$/,
    rewrite: [/("metadata\.version","minSupportedVersion":)7,/, "$121,"],
  },
  {
    row: OLDEST,
    step: /controllers> kafka-features describe/,
    rewrite: [/(Feature: metadata\.version +SupportedMinVersion: )3\.3-IV3/, "$13.9-IV0"],
  },
  {
    row: OLDEST,
    step: /kafka-metadata-shell/,
    rewrite: [/^(out cluster\/controllers\/.*metadata\.version: )7-/, "$121-"],
  },
  // The restarted controller has registered once more.
  {
    row: REGISTRATION,
    step: /\[recorded failover\]/,
    apache: /^log registerController .*<incarnation of <controller A> 2>/,
  },
  {
    row: REGISTRATION,
    step: /kafka-metadata-shell/,
    rewrite: [
      /^(out cluster\/controllers\/<controller A> .*<incarnation of <controller A>) 2(>.*metadata\.version: )7-/,
      "$1$221-",
    ],
  },
  {
    row: REPEATED_VOTERS,
    step: /\[recorded failover\] kill the active controller$/,
    apache: /^log kraft(Version|Voters) v0 /,
    isOptional: true,
  },
  // The first pair has the offsets 1 and 2 in both runs.
  {
    row: REPEATED_VOTERS,
    step: /kafka-metadata-shell/,
    apache: /ERROR Ignoring control record with type KRAFT_(VERSION|VOTERS) at offset \d{3,} /,
    isOptional: true,
  },
  {
    row: "a broker that was shut down, when its session ends",
    step: /^\[(recorded deaths|elections|unclean elections|eligible replicas)\]/,
    apache: /^log brokerRegistrationChange v0 .*"fenced":1}$/,
    isOptional: true,
  },
  {
    row: "the number of replicas of added partitions",
    step: /^\[stuck reassignments\] 12> kafka-topics --alter/,
    rewrite: [/(previous partitions, which have )3( replica)/, "$12$2"],
  },
  {
    row: REFUSAL,
    step: /alice@12>/,
    apache: /Request Request\(processor=.* needs ALTER permission\./,
    quorate: /Request [A-Z]\w+ needs ALTER permission\./,
  },
  {
    row: VOTERS,
    step: /kafka-metadata-quorum remove-controller/,
    apache: /VoterNotFoundException: Cannot remove voter Replica/,
    quorate: /VoterNotFoundException: Cannot remove voter 9 /,
  },
  {
    row: "loggers of a controller",
    step: /controllers> kafka-configs --alter --entity-type broker-loggers/,
    apache: /^exit 0$|^out Completed updating config for broker-logger 1\.$/,
    quorate: /^exit 1$|^err Invalid broker logger\(s\): kafka\.server\.ControllerApis$/,
  },
];
