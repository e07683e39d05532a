/** All cases, in the order of the table. */

import { adminClient } from "./admin-client.ts";
import { applications } from "./applications.ts";
import { brokerCalls } from "./broker-calls.ts";
import type { Case } from "./case.ts";
import { commit } from "./commit.ts";
import { failover } from "./failover.ts";
import { fencing } from "./fencing.ts";
import { filling } from "./filling.ts";
import { growth } from "./growth.ts";
import { httpReads } from "./http-reads.ts";
import { idleElections } from "./idle-elections.ts";
import { largeClusters } from "./large-clusters.ts";
import { memory } from "./memory.ts";
import { mostPartitions } from "./most-partitions.ts";
import { withNetwork } from "./network.ts";
import { restart } from "./restart.ts";
import { topics } from "./topics.ts";

export const EVERY_CASE: readonly Case[] = [
  failover,
  topics,
  restart,
  memory,
  fencing,
  commit,
  httpReads,
  filling,
  growth,
  largeClusters,
  withNetwork,
  idleElections,
  applications,
  adminClient,
  brokerCalls,
  mostPartitions,
];
