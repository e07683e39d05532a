/** No client of `quorate start` can act as a voter, or change the voters. */

import { afterAll, beforeAll, expect, test } from "vitest";
import { ConnectionLost } from "../../../host/local/demo/kafka-client.ts";
import { ErrorCode } from "../../../src/base/error-code.ts";
import { encodeControllerCall } from "../../../src/protocol/controller-call.ts";
import { encodeCall } from "../../../workers/machine/gateway-codec.ts";
import { Quorate } from "../../harness/quorate.ts";
import { voterCommands } from "../../support/voter-changes.ts";

const FIXED =
  "The voters of this quorum are fixed, because it runs under `quorate start` or with quorate.voters.fixed=true.";

let quorate: Quorate;

beforeAll(async () => {
  quorate = await Quorate.startInOneProcess();
});

afterAll(() => quorate.close());

test("the port for brokers serves neither elections nor the calls of a gateway", async () => {
  const client = await quorate.connect();
  for (const api of ["vote", "beginQuorumEpoch", "endQuorumEpoch"] as const) {
    const { errorCode } = await client.call(api, { clusterId: quorate.clusterId });
    expect(errorCode).toBe(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
  }
  const payload = encodeCall({ method: "api", request: { kind: "status" } });
  const call = encodeControllerCall({ correlationId: 0, senderId: 1, kind: "gateway", payload });
  await expect(client.exchange(call)).rejects.toThrow(ConnectionLost);
});

test("Kafka's protocol cannot remove a voter", async () => {
  const [voter] = (await quorate.client().quorum.get()).value.voters;
  const client = await quorate.connect();
  const removal = {
    clusterId: null,
    voterId: voter!.replica_id,
    voterDirectoryId: voter!.directory_id!,
  };
  expect(await client.call("removeRaftVoter", removal)).toMatchObject({
    errorCode: ErrorCode.INVALID_REQUEST,
    errorMessage: FIXED,
  });
  client.close();
});

test("quorate voter transfers the leadership, but adds and removes no voter", async () => {
  const { changes } = voterCommands(quorate.client());
  await expect(changes.add(4)).rejects.toThrow(FIXED);
  await expect(changes.remove(3)).rejects.toThrow(FIXED);
  await expect(changes.replace(3, 3)).rejects.toThrow(FIXED);
  await changes.lead(2);
  expect(await quorate.activeId()).toBe(2);
});
