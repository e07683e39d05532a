/** The limits on clients of the `connect` handler that have no valid token, and the voters of a cluster without a bridge. */

import { globSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { call } from "../../../host/network/dialer/handshake.ts";
import { ErrorCode } from "../../../src/base/error-code.ts";
import { METADATA_TOPIC_ID } from "../../../src/base/uuid.ts";
import { deploy } from "../../support/registry-deployment.ts";
import { voterCommands } from "../../support/voter-changes.ts";
import { logIn, openSocket, outcomeOf } from "./tcp-client.ts";

const INVALID = "Authentication failed: Invalid username or password";
const INVENTED_TOKEN = `kr_${"a".repeat(12)}_${"a".repeat(43)}`;

const objectsIn = (folder: string) =>
  globSync(join(folder, "do/*Object/*.sqlite")).filter((file) => /\w{64}/.test(file));

test("clients without a valid token create no object, and neither keep a cluster running nor wake it", async () => {
  const { tcpPort, folder, create, countOf } = await deploy();
  let addresses = 0;
  const scan = async () => {
    // From many addresses, so that the limit on failed authentications does not end the scan.
    const from = `127.0.1.${(addresses++ % 250) + 1}`;
    for (const name of ["a", "default", `invented-${addresses}`])
      expect(await outcomeOf(logIn(tcpPort, name, INVENTED_TOKEN, from))).toBe(INVALID);
  };
  await scan();
  expect(objectsIn(folder)).toEqual([]);
  const { token } = await create("a", { properties: { "quorate.park.idle.ms": "1500" } });
  await openSocket(tcpPort);
  while (countOf("parked", "a") < 3) await scan();
  await scan();
  expect([objectsIn(folder).length, countOf("woken", "a")]).toEqual([4, 0]);

  const { socket } = await logIn(tcpPort, "a", token);
  expect((await call(socket, "describeCluster", 1, { endpointType: 2 })).clusterId).toBe("same");
});

test("an address with 20 failed authentications is refused, and other addresses and clusters are not", async () => {
  const { tcpPort, create } = await deploy();
  const { token } = await create("a", { size: 1 });
  const attempt = (password: string, from: string) =>
    outcomeOf(logIn(tcpPort, "a", password, from));
  await Promise.all(Array.from({ length: 20 }, () => attempt(INVENTED_TOKEN, "127.0.0.2")));
  expect([await attempt(token, "127.0.0.2"), await attempt(token, "127.0.0.3")]).toEqual([
    "Authentication failed: too many failed authentications from this address",
    "accepted",
  ]);
  const other = await create("b", { size: 1 });
  expect(await outcomeOf(logIn(tcpPort, "b", other.token, "127.0.0.2"))).toBe("accepted");
});

test("a flood of silent connections evicts its own, and the rest ends after the time for an authentication", async () => {
  const { tcpPort, create } = await deploy();
  const { token } = await create("a", { size: 1 });
  const broker = await logIn(tcpPort, "a", token);
  const other = await openSocket(tcpPort, "127.0.0.3");
  const flood: Awaited<ReturnType<typeof openSocket>>[] = [];
  while (flood.length < 510) flood.push(await openSocket(tcpPort, "127.0.0.2"));
  for (const { socket } of [other, ...flood]) socket.resume();
  await flood[10]?.closed;
  expect([other.socket.closed, flood[11]?.socket.closed]).toEqual([false, false]);
  expect(await outcomeOf(logIn(tcpPort, "a", token))).toBe("accepted");
  await Promise.all([other, ...flood].map(({ closed }) => closed));
  expect((await call(broker.socket, "describeCluster", 1, { endpointType: 2 })).clusterId).toBe(
    "same",
  );
});

test("the voters that are added to a cluster without a bridge get its one address", async () => {
  const { create } = await deploy();
  const { client } = await create("a", { size: 1, kafka_host: "kafka.example.com" });
  const { changes, voters } = voterCommands(client);
  for (const id of [2, 3]) await changes.add(id);
  await changes.remove(1);
  await changes.add(4);
  expect(await voters()).toBe("2:0 3:0 4:0");
});

test("a broker cannot register a controller, and the removal of one that it has invented creates no object", async () => {
  const { tcpPort, folder, create } = await deploy();
  const { token, client } = await create("a", { size: 1 });
  const { socket } = await logIn(tcpPort, "a", token);
  const listeners = [{ name: "CONTROLLER", host: "invented", port: 1, securityProtocol: 0 }];
  const registration = { controllerId: 50, listeners, features: [] };
  expect((await call(socket, "controllerRegistration", 0, registration)).errorCode).toBe(
    ErrorCode.INVALID_REQUEST,
  );
  const currentLeaderEpoch = (await client.quorum.get()).value.leader_epoch;
  const partitions = [
    { partition: 0, currentLeaderEpoch, lastFetchedEpoch: 0, partitionMaxBytes: 1000 },
  ];
  const topics = [{ topicId: METADATA_TOPIC_ID, partitions }];
  await call(socket, "fetch", 17, { replicaState: { replicaId: 50 }, maxBytes: 1, topics });
  expect((await client.quorum.get()).value.observers).toHaveLength(1);
  const before = objectsIn(folder);
  await expect(client.quorum.removeVoter(50)).rejects.toMatchObject({ status: 404 });
  expect(objectsIn(folder)).toEqual(before);
});
