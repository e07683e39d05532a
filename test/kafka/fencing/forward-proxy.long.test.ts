/** A broker's machine whose only way to the deployment is HTTPS_PROXY. */

import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { freePorts, LOOPBACK } from "../../../host/ports.ts";
import { Authority } from "../../harness/certificates.ts";
import { deploy } from "../../harness/deployment/deployment.ts";
import { startIdleSession } from "../../harness/idle-session.ts";
import { createBroker } from "../../harness/kafka/broker.ts";
import { waitUntil } from "../../harness/kafka/deadline.ts";
import { MAIN, runUntil, testFolder } from "../../support/command.ts";
import { startForwardProxy, startTlsFront } from "../../system/fleet/proxies.ts";

const NETWORK = { host: "127.0.0.2", onlyFrom: "127.0.0.3" };
const LONGER_THAN_A_SESSION_MS = 12_000;

test("a stock broker joins through a forward proxy, and stays unfenced through its restart", async () => {
  const folder = testFolder();
  const deployment = await deploy({ controllerCount: 1 });
  onTestFinished(() => deployment.close());
  const [kafkaPort = 0, proxyPort = 0] = await freePorts(2);
  const admin = deployment.clientOf(await deployment.createCluster(kafkaPort));
  const ended = new AbortController();
  onTestFinished(() => ended.abort());
  // The controller does not fence while all brokers are silent.
  await startIdleSession(admin, { brokerId: 100, signal: ended.signal, onError: () => undefined });
  const authority = new Authority(folder, "authority");
  const certificate = authority.issue("front", { hosts: [NETWORK.host] });
  const url = await startTlsFront(deployment.url, certificate, NETWORK);
  const proxy = await startForwardProxy(proxyPort, NETWORK.onlyFrom);
  const { value } = await admin.accessTokens.create({ principal: "Broker:bridge" });
  const env = {
    QUORATE_TOKEN: value.access_token,
    NODE_EXTRA_CA_CERTS: authority.path,
    HTTPS_PROXY: proxy.url,
  };
  const bridge = await runUntil([MAIN, "bridge", "--url", url], "Press Ctrl-C", { env });
  const broker = await createBroker({
    version: "4.3.1",
    nodeId: 21,
    controllers: `${LOOPBACK}:${kafkaPort}`,
    clusterId: await admin.cluster.id(),
    folder: join(folder, "broker"),
  });
  onTestFinished(() => broker.kill());
  await broker.start();
  await broker.waitRunning();
  const { offset, value: joined } = await admin.brokers.get(21);
  expect(joined.is_fenced).toBe(false);

  await proxy.kill();
  const refused = `ECONNREFUSED (through HTTPS_PROXY ${LOOPBACK}:${proxyPort})`;
  await waitUntil("the bridge names the proxy", 60_000, () => bridge.output().includes(refused));
  await startForwardProxy(proxyPort, NETWORK.onlyFrom);
  await sleep(LONGER_THAN_A_SESSION_MS);
  const changes = await admin.log.read({
    offset: offset! + 1,
    types: ["BROKER_REGISTRATION_CHANGE_RECORD"],
  });
  expect(changes.value.data).toEqual([]);
  expect(bridge.output()).toContain("controller 1 is reachable again");
});
