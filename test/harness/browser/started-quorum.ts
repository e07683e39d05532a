/** The command `quorate start` in an empty folder. */

import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { promisify } from "node:util";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { KafkaClient } from "../../../host/local/demo/kafka-client.ts";
import { freePorts } from "../../../host/ports.ts";
import { ErrorCode } from "../../../src/base/error-code.ts";
import { MAIN } from "../command.ts";
import { waitUntil } from "../kafka/deadline.ts";
import { makeTestFolder } from "../kafka/test-folder.ts";
import { WAIT_MS } from "./browser.ts";

const RECORDS_PER_REQUEST = 5000;
/** A request that is repeated after an election may find its own topics. */
const CREATED: readonly number[] = [ErrorCode.NONE, ErrorCode.TOPIC_ALREADY_EXISTS];

export type StartedQuorum = Awaited<ReturnType<typeof startQuorum>>;

/** One path for each screen of the demo cluster. */
export const SCREENS = {
  now: "/",
  log: "/log",
  topics: "/topics",
  topic: "/topics/orders",
  why: "/topics/orders/3",
  brokers: "/brokers",
  broker: "/brokers/12",
  compare: "/compare",
  tour: "/tour",
  docs: "/docs",
};

export async function firstOfFreePorts(count: number): Promise<number> {
  for (;;) {
    const ports = await freePorts(count);
    if (ports.at(-1) === ports[0]! + count - 1) return ports[0]!;
  }
}

export async function startQuorum(
  options: readonly string[],
  properties: Readonly<Record<string, string | number>> = {},
  firstPort?: number,
) {
  const folder = makeTestFolder("console");
  const port = firstPort ?? (await firstOfFreePorts(6));
  const args = [
    MAIN,
    "start",
    "--log=text",
    `--http-port=${port}`,
    `--kafka-port=${port + 3}`,
    ...options,
    ...Object.entries(properties).map(([name, value]) => `--property=${name}=${value}`),
  ];
  const child = spawn(process.execPath, args, {
    cwd: folder.path,
    stdio: ["ignore", "pipe", "inherit"],
  });
  const exited = once(child, "exit");
  process.once("exit", () => child.kill());
  let output = "";
  child.stdout.on("data", (text) => {
    output += text;
  });
  const printed = (pattern: RegExp) =>
    waitUntil(
      `quorate start prints ${pattern}`,
      2 * WAIT_MS,
      async () => pattern.exec(output)?.[1],
    );
  const url = await printed(/^Console +(\S+)$[\s\S]*Ctrl-C/m);
  const [, tokenFile] = /^The (?:HTTP API|cluster) .* in (\S+)\.$/m.exec(output) ?? [];
  const token = tokenFile && readFileSync(tokenFile, "utf8").trim();
  const client = new QuorateClient({ url, token });
  return {
    url,
    client,
    /**
     * Creates load-0, load-1 and so on with three replicas. The Kafka protocol takes many topics in
     * one request.
     */
    async createTopics(count: number, numPartitions: number) {
      const step = Math.max(1, Math.floor(RECORDS_PER_REQUEST / (numPartitions + 1)));
      for (let first = 0; first < count; first += step) {
        const topics = Array.from({ length: Math.min(step, count - first) }, (_, index) => ({
          name: `load-${first + index}`,
          numPartitions,
          replicationFactor: 3,
        }));
        await waitUntil(`load-${first} is created`, WAIT_MS, async () => {
          const { leader_id: leaderId, endpoints } = (await client.quorum.get()).value;
          const leader = endpoints.find(({ controller_id: id }) => id === leaderId);
          const connection = await KafkaClient.open(leader!.port);
          const response = await connection
            .call("createTopics", { topics, timeoutMs: WAIT_MS })
            .finally(() => connection.close());
          const refused = response.topics.find(({ errorCode }) => !CREATED.includes(errorCode));
          if (refused === undefined) return true;
          if (refused.errorCode === ErrorCode.NOT_CONTROLLER) return false;
          throw new Error(`Cannot create ${refused.name}: ${refused.errorMessage}`);
        });
      }
    },
    newestOffset: async () => (await client.log.batch()).value.newest_offset,
    /** Runs `quorate demo`, and waits until the controller has fenced or unfenced the broker. */
    async demo(command: "silence" | "revive" | "add", brokerId: number) {
      await promisify(execFile)(process.execPath, [MAIN, "demo", command, String(brokerId)], {
        cwd: folder.path,
      });
      await waitUntil(`${command} takes effect`, 10 * WAIT_MS, async () =>
        (await client.brokers.list().all()).find(
          (one) => one.broker_id === brokerId && one.is_fenced === (command === "silence"),
        ),
      );
    },
    async close() {
      child.kill();
      await exited;
      folder.remove();
    },
  };
}
