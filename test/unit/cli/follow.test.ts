/** What `quorate follow` sends to its cluster, and with which credentials. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readSecurity } from "../../../host/controller/follow/command-config.ts";
import { readOnlyFilter } from "../../../host/controller/follow/read-only-filter.ts";
import { APIS, type ApiName } from "../../../src/protocol/apis.ts";
import { encodeControllerCall } from "../../../src/protocol/controller-call.ts";
import { withLengthPrefix } from "../../../src/protocol/frame-splitter.ts";
import { encodeRequest } from "../../../src/protocol/request-frame.ts";
import { testFolder } from "../../support/command.ts";

function request(api: ApiName, body = {}, version = APIS[api].request.maxVersion): Uint8Array {
  return encodeRequest({ api, version, correlationId: 1, clientId: "test", body } as never);
}

/**
 * Writes the request byte by byte. Returns whether all of it has come out; expects all or nothing.
 */
async function passes(message: Uint8Array): Promise<boolean> {
  const frame = Buffer.from(withLengthPrefix(message));
  const filter = readOnlyFilter();
  const output: Buffer[] = [];
  filter.on("data", (bytes) => output.push(bytes)).on("error", () => undefined);
  for (const byte of frame) filter.write(Buffer.of(byte));
  await new Promise((closed) => filter.end().once("close", closed));
  expect(Buffer.concat(output)).toEqual(filter.errored ? Buffer.alloc(0) : frame);
  return filter.errored === null;
}

test("of all APIs, only four that read reach the cluster", async () => {
  const passed: string[] = [];
  for (const api of Object.keys(APIS) as ApiName[])
    if (await passes(request(api))) passed.push(api);
  expect(passed.sort()).toEqual(["describeCluster", "describeQuorum", "fetch", "fetchSnapshot"]);
});

test.each([
  ["a fetch with a replica id", request("fetch", { replicaState: { replicaId: 0 } })],
  ["a fetch with a replica epoch", request("fetch", { replicaState: { replicaEpoch: 0n } })],
  ["a fetch with a replica id in its former field", request("fetch", { replicaId: 1 }, 14)],
  ["a fetch of a snapshot with a replica id", request("fetchSnapshot", { replicaId: 1 })],
  [
    "a call of Quorate's own",
    encodeControllerCall({
      correlationId: 0,
      senderId: 1,
      kind: "gateway",
      payload: new Uint8Array(0),
    }),
  ],
  ["a malformed fetch", request("fetch").subarray(0, 20)],
])("%s does not reach the cluster", async (_, message) => {
  expect(await passes(message)).toBe(false);
});

test.each([
  [
    "security.protocol=TLS",
    "Invalid security.protocol=TLS. Allowed: PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL.",
  ],
  [
    "security.protocol=SASL_SSL",
    "Unsupported sasl.mechanism=GSSAPI. Allowed: PLAIN, SCRAM-SHA-256, SCRAM-SHA-512.",
  ],
  [
    "security.protocol=SASL_SSL\nsasl.mechanism=PLAIN",
    "sasl.jaas.config must have the options username and password.",
  ],
])("the command config %j is refused", async (text, message) => {
  const path = join(testFolder(), "client.properties");
  writeFileSync(path, text);
  await expect(readSecurity(path, () => undefined)).rejects.toThrow(message);
});
