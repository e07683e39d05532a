/** The two quorums that a scenario runs against: three Apache controllers, or three of Quorate. */

import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { join } from "node:path";
import { STANDARD_AUTHORIZER } from "../../../src/controller/config/controller-config.ts";
import { MAIN } from "../../harness/command.ts";
import { createApacheQuorum } from "../../harness/kafka/apache-quorum.ts";
import { NEWEST_VERSION } from "../../harness/kafka/releases.ts";
import { Quorate } from "../../harness/quorate.ts";
import type { LogBytesFrom, LoggedRecord } from "./metadata-log.ts";

/** The operations that a scenario needs; the controllers have the ids 1 to 3. */
export interface Controllers {
  readonly name: "apache" | "quorate";
  readonly clusterId: string;
  /** `host:port` of each controller, in the order of their ids. */
  readonly addresses: readonly string[];
  readonly logBytesFrom: LogBytesFrom;
  kill(id: number): Promise<void>;
  /** Restarts a killed controller. */
  restart(id: number): Promise<void>;
  /**
   * Whether the log since a restart shows that the controller is back, as far as it ever shows
   * that.
   */
  isBack(id: number, since: readonly LoggedRecord[]): boolean;
  close(): Promise<void>;
}

/** The server.properties of both quorums. */
export const CONTROLLER_PROPERTIES: Readonly<Record<string, string>> = {
  "authorizer.class.name": STANDARD_AUTHORIZER,
  "super.users": "User:ANONYMOUS;User:admin",
  "delegation.token.secret.key": "token-secret",
  "broker.session.timeout.ms": "3000",
  // On a busy machine a run takes longer than the 300 s after which leaders are balanced.
  "leader.imbalance.check.interval.seconds": "86400",
};

/** Starts three of the newest Apache controllers at 4.0-IV3, with their data in `folder`. */
export async function startApacheControllers(folder: string): Promise<Controllers> {
  const quorum = await createApacheQuorum({
    folder,
    version: NEWEST_VERSION,
    releaseVersion: "4.0-IV3",
    // Before Fetch version 18 a broker learns that a record is committed only from the next record:
    // this makes it arrive soon.
    properties: { ...CONTROLLER_PROPERTIES, "metadata.max.idle.interval.ms": "50" },
  });
  await quorum.start();
  return {
    name: "apache",
    clusterId: quorum.clusterId,
    addresses: quorum.bootstrap.split(","),
    logBytesFrom: async (position) => {
      const segment = "__cluster_metadata-0/00000000000000000000.log";
      const logs = quorum.controllers
        .filter(({ isAlive }) => isAlive)
        .map(({ dataFolder }) => readFrom(join(dataFolder, segment), position))
        .sort((a, b) => b.length - a.length);
      // One follower may lag. The second longest log is on a majority, so it contains every
      // committed record.
      const replicated = logs[1] ?? logs[0];
      if (replicated === undefined) throw new Error("no controller runs");
      return replicated;
    },
    kill: (id) => quorum.controller(id).kill(),
    restart: async (id) => {
      await quorum.controller(id).start();
      await quorum.controller(id).waitRunning();
    },
    isBack: (id, since) =>
      since.some(({ type, data }) => type === "registerController" && data.controllerId === id),
    close: () => quorum.kill(),
  };
}

/** Starts three Quorate controllers at 4.0-IV3. `program` replaces the `quorate` command. */
export async function startQuorateControllers(program = MAIN): Promise<Controllers> {
  // Early fencing can split the records of a killed broker into two groups, whose order differs
  // from Apache's.
  const properties = { ...CONTROLLER_PROPERTIES, "quorate.broker.disconnect.grace.ms": "0" };
  const quorate = await Quorate.start({ release: "4.0", isLikeApache: true, properties, program });
  let nextOffset = 0;
  return {
    name: "quorate",
    clusterId: quorate.clusterId,
    addresses: quorate.bootstrapControllers.split(","),
    // Positions only grow by the returned bytes, so the offset of the next batch is known.
    logBytesFrom: async () => {
      const parts: Uint8Array[] = [];
      for (;;) {
        const alive = quorate.controllers.find(({ pid }) => pid !== null);
        if (alive === undefined) throw new Error("no controller runs");
        const path = `/kafka/v3/clusters/${quorate.clusterId}/log/raw?offset=${nextOffset}`;
        const response = await fetch(`${alive.baseUrl}${path}`);
        if (!response.ok) throw new Error(`GET ${path}: ${response.status}`);
        const bytes = new Uint8Array(await response.arrayBuffer());
        if (bytes.length === 0) return Buffer.concat(parts);
        parts.push(bytes);
        nextOffset = Number(response.headers.get("quorate-next-offset"));
      }
    },
    kill: (id) => quorate.controller(id).kill(),
    restart: (id) => quorate.controller(id).restart(),
    isBack: () => true,
    close: () => quorate.close(),
  };
}

function readFrom(path: string, position: number): Uint8Array {
  const file = openSync(path, "r");
  try {
    const bytes = new Uint8Array(Math.max(0, fstatSync(file).size - position));
    readSync(file, bytes, 0, bytes.length, position);
    return bytes;
  } finally {
    closeSync(file);
  }
}
