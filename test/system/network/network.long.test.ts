/**
 * The test network itself: a fault that it does not inject would let the tests on it pass without a
 * reason.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { startControllers } from "../../harness/controllers.ts";
import type { Host } from "../../harness/network/host.ts";
import { Network } from "../../harness/network/network.ts";
import { testFolder } from "../../support/command.ts";

const PORT = 7;
const SERVER = `net.createServer((socket) => socket.once("data", () => socket.end(socket.remoteAddress)))
  .listen(${PORT}, "0.0.0.0", () => console.log())`;
const SENDER = `const socket = dgram.createSocket("udp4");
  const send = (left) => left === 0 ? socket.close() : socket.send("", ${PORT}, process.argv[1], () => send(left - 1));
  send(200)`;

async function twoHosts(): Promise<[Network, Host, Host]> {
  const network = await Network.create();
  onTestFinished(() => network.close());
  return [network, await network.addHost("a.test"), await network.addHost("b.test")];
}

/** Sends 200 datagrams to a closed port, and returns how many have arrived. */
async function delivered(sender: Host, receiver: Host): Promise<number> {
  const count = async (): Promise<number> => {
    const counters = await receiver.namespace.run(["cat", "/proc/net/snmp"]);
    return Number(/^Udp: \d+ (\d+)/m.exec(counters)?.[1]);
  };
  const before = await count();
  await sender.namespace.run([process.execPath, "-e", SENDER, receiver.name]);
  return (await count()) - before;
}

test("packets are dropped in one direction, in both or at random, until the network heals", async () => {
  const [network, a, b] = await twoHosts();
  const both = async () => [await delivered(a, b), await delivered(b, a)];
  await network.drop([a], [b]);
  expect(await both()).toEqual([0, 200]);
  await network.heal();
  await network.cut([a]);
  expect(await both()).toEqual([0, 0]);
  await network.heal();
  await network.drop([b], [a], 50);
  expect(await both()).toEqual([200, expect.toSatisfy((count) => count > 40 && count < 160)]);
});

test("a network can be closed twice", async () => {
  const network = await Network.create();
  await network.close();
  await expect(network.close()).resolves.toBeUndefined();
});

test("a name follows the address of its host", async () => {
  const [network, a, b] = await twoHosts();
  await once(b.spawn([process.execPath, "-e", SERVER]).stdout!, "data");
  const addresses = async () => {
    const socket = await a.connect(b.name, PORT);
    socket.write("?");
    return [socket.remoteAddress, await text(socket)];
  };
  expect(await addresses()).toEqual(["10.0.2.2", "10.0.1.2"]);
  await network.changeAddress(a);
  await network.changeAddress(b);
  expect(await addresses()).toEqual(["10.0.2.3", "10.0.1.3"]);
  await expect(b.connect(a.name, PORT)).rejects.toMatchObject({ code: "ECONNREFUSED" });
  await expect(b.connect("c.test", PORT)).rejects.toMatchObject({ code: "ENOTFOUND" });
});

test("the processes of a network end when its creator is killed", async () => {
  const script = `
    const { Network } = await import("${join(import.meta.dirname, "../../harness/network/network.ts")}");
    const network = await Network.create();
    const host = await network.addHost("a.test");
    const program = host.spawn(["sh", "-c", "echo; exec sleep 600"]);
    program.stdout.once("data", () => {
      console.log(JSON.stringify([network.router.pid, host.namespace.pid, program.pid]));
      process.kill(process.pid, "SIGKILL");
    });`;
  const creator = spawn(process.execPath, ["--input-type=module", "-e", script]);
  const pids: number[] = JSON.parse(await text(creator.stdout));
  await expect.poll(() => pids.filter((pid) => existsSync(`/proc/${pid}/ns/net`))).toEqual([]);
});

test("controllers on two hosts elect a leader, and their HTTP API is reachable", async () => {
  const [, ...hosts] = await twoHosts();
  const { clusterId, controllers, close } = await startControllers({
    folder: testFolder(),
    ids: [1, 2],
    hosts,
  });
  onTestFinished(close);
  const url = `${controllers[0].baseUrl}/kafka/v3/clusters/${clusterId}/quorum`;
  await expect.poll(async () => (await fetch(url)).status).toBe(200);
});
