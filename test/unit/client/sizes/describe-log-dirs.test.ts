/** Brokers whose response to DescribeLogDirs must not count as a report of empty disks. */

import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import {
  describeLogDirs,
  describeLogDirsResponse,
} from "../../../../cli/sizes/describe-log-dirs.ts";
import type { KafkaBroker } from "../../../../client/quorate-client.ts";
import { readResponse } from "../../../../host/network/dialer/handshake.ts";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { APIS } from "../../../../src/protocol/apis.ts";
import { encode } from "../../../../src/protocol/codec.ts";
import { withLengthPrefix } from "../../../../src/protocol/frame-splitter.ts";
import { API_VERSIONS_REQUEST } from "../../../../workers/machine/dial.ts";

/** The correlation id 0, and no tags. */
const HEADER = new Uint8Array(5);

async function respond(socket: Socket, clusterId: string, errorCode: number): Promise<void> {
  const apiKeys = [{ apiKey: 35, minVersion: 1, maxVersion: 4 }];
  const versions = encode(APIS.apiVersions.response, API_VERSIONS_REQUEST.version, { apiKeys });
  for (const parts of [
    [HEADER.subarray(1), versions],
    [HEADER, encode(APIS.describeCluster.response, 0, { clusterId })],
    [HEADER, encode(describeLogDirsResponse, 4, { errorCode })],
  ]) {
    await readResponse(socket);
    socket.write(withLengthPrefix(Buffer.concat(parts)));
  }
}

test.each([
  [
    "the principal lacks DESCRIBE permission on the cluster",
    "own",
    ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  ],
  ["it belongs to another cluster", "other", ErrorCode.NONE],
])("a broker gives no sizes if %s", async (reason, clusterId, errorCode) => {
  const server = createServer((socket) => {
    respond(socket, clusterId, errorCode).catch(() => socket.destroy());
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  const listeners = [{ host: "127.0.0.1", port, security_protocol: "PLAINTEXT" }];
  const broker = { broker_id: 11, cluster_id: "own", is_fenced: false, listeners };
  const security = { tls: null, login: null };
  expect(await describeLogDirs([broker as unknown as KafkaBroker], security)).toEqual({
    logDirs: new Map(),
    failures: new Map([[11, `127.0.0.1:${port}: ${reason}`]]),
  });
});
