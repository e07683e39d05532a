// Asks brokers for their log directories, at the listeners in their registrations.

import { EventEmitter } from "node:events";
import type { Socket } from "node:net";
import type { KafkaBroker } from "../../client/quorate-client.ts";
import { addressText } from "../../host/controller/controller-file.ts";
import { type Security, setUp } from "../../host/network/dialer/dialer.ts";
import { call, readResponse } from "../../host/network/dialer/handshake.ts";
import { ByteReader } from "../../src/base/byte-reader.ts";
import { ErrorCode, errorName } from "../../src/base/error-code.ts";
import { withLengthPrefix } from "../../src/protocol/frame-splitter.ts";
import { encodeRequestOf, readResponseOf } from "../../src/protocol/request-frame.ts";
import {
  array,
  bool,
  int16,
  int32,
  int64,
  schema,
  string,
} from "../../src/protocol/schema/schema.ts";
import { type LogDir, type LogDirs, logDirOf, partitionName } from "./log-dirs.ts";

const TIMEOUT_MS = 30_000;
const MAX_RESPONSE_BYTES = 100 * 2 ** 20;

const describeLogDirsRequest = schema("DescribeLogDirsRequest", "4-5", "4+", {
  topics: array(
    "4+",
    { topic: string("4+"), partitions: array("4+", "int32") },
    { nullable: "4+" },
  ),
});

/**
 * As Apache Kafka 4.4.0 defines it, from the first version with the size of a volume (KIP-827) on.
 * Controllers do not serve it.
 */
export const describeLogDirsResponse = schema("DescribeLogDirsResponse", "4-5", "4+", {
  throttleTimeMs: int32("4+"),
  errorCode: int16("4+"),
  results: array("4+", {
    errorCode: int16("4+"),
    logDir: string("4+"),
    topics: array("4+", {
      name: string("4+"),
      partitions: array("4+", {
        partitionIndex: int32("4+"),
        partitionSize: int64("4+"),
        offsetLag: int64("4+"),
        isFutureKey: bool("4+"),
      }),
    }),
    totalBytes: int64("4+"),
    usableBytes: int64("4+"),
    isCordoned: bool("5+"),
  }),
});

const DESCRIBE_LOG_DIRS = {
  key: 35,
  name: "DescribeLogDirs",
  forwardable: false,
  request: describeLogDirsRequest,
  response: describeLogDirsResponse,
};

/**
 * Asks those of `brokers` that are not fenced, or only `ids` among them. `failures` has the reason
 * for each one that has not reported.
 */
export async function describeLogDirs(
  brokers: readonly KafkaBroker[],
  security: Security,
  ids?: ReadonlySet<number>,
): Promise<{ logDirs: LogDirs; failures: ReadonlyMap<number, string> }> {
  const running = brokers.filter(({ is_fenced }) => !is_fenced);
  const owners = Map.groupBy(
    running.flatMap(({ listeners }) => [...new Set(listeners.map(addressText))]),
    (address) => address,
  );
  const protocol = `${security.login === null ? "" : "SASL_"}${security.tls === null ? "PLAINTEXT" : "SSL"}`;
  const logDirs = new Map<number, LogDir[]>();
  const failures = new Map<number, string>();
  const ask = async ({ broker_id, cluster_id, listeners }: KafkaBroker): Promise<void> => {
    const reasons: string[] = [];
    for (const listener of listeners.filter((one) => one.security_protocol === protocol)) {
      try {
        // The response does not name its broker.
        if (owners.get(addressText(listener))?.length !== 1)
          throw new Error("other brokers have the same address");
        logDirs.set(broker_id, await askListener(listener, cluster_id, security));
        return;
      } catch (error) {
        reasons.push(`${addressText(listener)}: ${(error as Error).message}`);
      }
    }
    failures.set(broker_id, reasons.join("; ") || `no listener has the protocol ${protocol}`);
  };
  await Promise.all(running.filter(({ broker_id }) => ids?.has(broker_id) ?? true).map(ask));
  return { logDirs, failures };
}

async function askListener(
  address: { readonly host: string; readonly port: number },
  clusterId: string,
  security: Security,
): Promise<LogDir[]> {
  const [socket, result] = await setUp(new EventEmitter(), address, security);
  const expire = () => socket.destroy(new Error(`no response in ${TIMEOUT_MS} ms`));
  const timer = setTimeout(expire, TIMEOUT_MS);
  try {
    if (result.kind === "failed")
      throw new Error(result.detail.replaceAll("this controller", "this client"));
    const offered =
      result.apiKeys.find(({ apiKey }) => apiKey === DESCRIBE_LOG_DIRS.key)?.maxVersion ?? 0;
    const { minVersion, maxVersion } = describeLogDirsResponse;
    if (offered < minVersion) throw new Error(`it lacks DescribeLogDirs version ${minVersion}`);
    // An advertised address such as localhost:9092 can lead to another broker from here.
    const described = await call(socket, "describeCluster", 0, {}, MAX_RESPONSE_BYTES);
    if (described.clusterId !== clusterId) throw new Error("it belongs to another cluster");
    return await requestLogDirs(socket, Math.min(offered, maxVersion));
  } finally {
    clearTimeout(timer);
    socket.destroy();
  }
}

async function requestLogDirs(socket: Socket, version: number): Promise<LogDir[]> {
  const allTopics = { topics: null };
  const request = { version, correlationId: 0, clientId: "quorate", body: allTopics };
  socket.write(withLengthPrefix(encodeRequestOf(DESCRIBE_LOG_DIRS, request)));
  // Unlike `call`, this does not limit the number of partitions in the response.
  const reader = new ByteReader(await readResponse(socket, MAX_RESPONSE_BYTES));
  const { errorCode, results } = readResponseOf(DESCRIBE_LOG_DIRS, version, reader).body;
  if (errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
    throw new Error("the principal lacks DESCRIBE permission on the cluster");
  if (errorCode !== ErrorCode.NONE) throw new Error(errorName(errorCode));
  return results
    .filter((result) => result.errorCode === ErrorCode.NONE)
    .map(({ topics, totalBytes, usableBytes, isCordoned }) => {
      const partitions = topics.flatMap(({ name, partitions }) =>
        partitions.map(({ partitionIndex, partitionSize, isFutureKey }) => ({
          partition: partitionName({ topic_name: name, partition_id: partitionIndex }),
          size: Number(partitionSize),
          isFuture: isFutureKey,
        })),
      );
      return logDirOf(
        { partitions, totalBytes: Number(totalBytes), usableBytes: Number(usableBytes) },
        isCordoned,
      );
    });
}
