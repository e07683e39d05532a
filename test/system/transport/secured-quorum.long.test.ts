/**
 * Controllers that reach each other with TLS and SASL, one of which has no usable database or no
 * vote.
 */

import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { Authority } from "../../harness/certificates.ts";
import { type HostedController, startControllers } from "../../harness/controllers.ts";
import { testFolder } from "../../support/command.ts";
import { startObserver } from "../../support/observer.ts";

const RETENTION = "log.retention.ms";

function configsAt({ baseUrl }: HostedController) {
  return new QuorateClient({ url: baseUrl }).clusterConfigs;
}

test("a voter of a static quorum with SASL_SSL recovers a lost database from the others", async () => {
  const folder = testFolder();
  const authority = new Authority(join(folder, "authority"));
  const module = "org.apache.kafka.common.security.scram.ScramLoginModule required";
  const quorum = await startControllers({
    folder,
    ids: [1, 2, 3],
    isStatic: true,
    format: { addScram: ["SCRAM-SHA-512=[name=voter,password=secret]"] },
    properties: {
      ...authority.properties(authority.issue("controller")),
      "listener.security.protocol.map": "CONTROLLER:SASL_SSL",
      "sasl.enabled.mechanisms": "SCRAM-SHA-512",
      "sasl.mechanism.controller.protocol": "SCRAM-SHA-512",
      "listener.name.controller.scram-sha-512.sasl.jaas.config": `${module} username="voter" password="secret";`,
    },
  });
  onTestFinished(quorum.close);
  const [lost] = quorum.controllers;
  await configsAt(lost).set(RETENTION, "1000");
  await lost.stop();
  rmSync(join(lost.directory, "quorate"), { recursive: true });

  await lost.start();
  await lost.waitFor("storage-lost");
  await lost.waitFor("fault-cleared", { fault: "storage-lost" });
  expect((await configsAt(lost).get(RETENTION)).value.value).toBe("1000");
});

test("an observer with a client certificate finds the leader through a bootstrap server, and serves HTTP", async () => {
  const folder = testFolder();
  const authority = new Authority(join(folder, "authority"));
  const properties = {
    ...authority.properties(authority.issue("controller")),
    "listener.security.protocol.map": "CONTROLLER:SSL",
    "ssl.client.auth": "required",
    "quorate.voter.principals": "1=User:CN=controller",
  };
  const quorum = await startControllers({ folder, properties });
  onTestFinished(quorum.close);
  const [voter] = quorum.controllers;
  const observer = await startObserver(quorum, properties);
  await observer.waitFor("role-changed", { role: "follower", leaderId: 1 });
  await configsAt(observer).set(RETENTION, "1000");
  expect((await configsAt(voter).get(RETENTION)).value.value).toBe("1000");
  expect(observer.events("peer-failed")).toEqual([]);
});
