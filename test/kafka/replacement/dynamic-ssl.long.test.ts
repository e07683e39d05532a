/** The replacement of a dynamic quorum of Kafka 4.3.1 with client certificates and ACLs. */

import { join } from "node:path";
import { test } from "vitest";
import { STANDARD_AUTHORIZER } from "../../../src/controller/config/controller-config.ts";
import { Authority } from "../../harness/certificates.ts";
import { testFolder } from "../../support/command.ts";
import { replaceAndRevert, SCENARIO_TIMEOUT_MS } from "./scenario.ts";

test("a dynamic 4.3.1 quorum with SSL and an authorizer is replaced and put back without a lost message or a restarted broker", {
  timeout: SCENARIO_TIMEOUT_MS,
}, async () => {
  const folder = testFolder();
  const authority = new Authority(join(folder, "certificates"));
  const identity = (name: string) => authority.properties(authority.issue(name));
  const listeners = { "listener.security.protocol.map": "CONTROLLER:SSL,PLAINTEXT:PLAINTEXT" };
  await replaceAndRevert({
    folder,
    version: "4.3.1",
    isStatic: false,
    controller: {
      ...listeners,
      ...identity("controller"),
      "ssl.client.auth": "required",
      "authorizer.class.name": STANDARD_AUTHORIZER,
      "super.users": "User:CN=controller;User:CN=broker;User:CN=admin",
    },
    broker: { ...listeners, ...identity("broker") },
    client: { "security.protocol": "SSL", ...identity("admin") },
  });
});
