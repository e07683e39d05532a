/** Responds to DescribeLogDirs or ListOffsets in place of a broker. test/kafka asks real ones. */

import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { onTestFinished } from "vitest";
import { LIST_OFFSETS } from "../../../../cli/elections/log-ends.ts";
import { describeLogDirsResponse } from "../../../../cli/sizes/describe-log-dirs.ts";
import { readResponse } from "../../../../host/network/dialer/handshake.ts";
import { APIS } from "../../../../src/protocol/apis.ts";
import { encode } from "../../../../src/protocol/codec.ts";
import { withLengthPrefix } from "../../../../src/protocol/frame-splitter.ts";
import { API_VERSIONS_REQUEST } from "../../../../workers/machine/dial.ts";

/** The correlation id 0, and no tags. */
const HEADER = new Uint8Array(5);

/** A broker without log directories. Returns the port, which is open until the test ends. */
export function serveSizes(clusterId: string, errorCode: number): Promise<number> {
  return serve(clusterId, encode(describeLogDirsResponse, 4, { errorCode }));
}

/** The same for the log end offsets of the partitions of each topic. */
export function serveLogEnds(
  clusterId: string,
  ends: Readonly<Record<string, readonly number[]>>,
  errorCode = 0,
): Promise<number> {
  const topics = Object.entries(ends).map(([name, all]) => ({
    name,
    partitions: all.map((end, partitionIndex) => ({
      partitionIndex,
      errorCode,
      offset: BigInt(end),
    })),
  }));
  return serve(clusterId, encode(LIST_OFFSETS.response, 6, { topics }));
}

async function serve(clusterId: string, body: Uint8Array): Promise<number> {
  const server = createServer((socket) => {
    respond(socket, clusterId, body).catch(() => socket.destroy());
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return (server.address() as AddressInfo).port;
}

async function respond(socket: Socket, clusterId: string, body: Uint8Array): Promise<void> {
  const apiKeys = [
    { apiKey: 2, minVersion: 1, maxVersion: 9 },
    { apiKey: 35, minVersion: 1, maxVersion: 4 },
  ];
  const versions = encode(APIS.apiVersions.response, API_VERSIONS_REQUEST.version, { apiKeys });
  for (const parts of [
    [HEADER.subarray(1), versions],
    [HEADER, encode(APIS.describeCluster.response, 0, { clusterId })],
    [HEADER, body],
  ]) {
    await readResponse(socket);
    socket.write(withLengthPrefix(Buffer.concat(parts)));
  }
}
