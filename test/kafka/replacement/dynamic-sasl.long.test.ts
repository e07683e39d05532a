/** The replacement of a dynamic quorum of the newest Kafka with passwords. */

import { test } from "vitest";
import { NEWEST_VERSION } from "../../harness/kafka/releases.ts";
import { testFolder } from "../../support/command.ts";
import { replaceAndRevert, SCENARIO_TIMEOUT_MS } from "./scenario.ts";

const USERS = ["controller", "broker", "admin"].map((name) => `user_${name}="${name}-secret"`);

function jaas(name: string, ...options: readonly string[]): string {
  const all = [`username="${name}"`, `password="${name}-secret"`, ...options].join(" ");
  return `org.apache.kafka.common.security.plain.PlainLoginModule required ${all};`;
}

function node(jaasConfig: string) {
  return {
    "listener.security.protocol.map": "CONTROLLER:SASL_PLAINTEXT,PLAINTEXT:PLAINTEXT",
    "sasl.enabled.mechanisms": "PLAIN",
    "sasl.mechanism.controller.protocol": "PLAIN",
    "listener.name.controller.plain.sasl.jaas.config": jaasConfig,
  };
}

test(
  "a dynamic quorum of the newest release with SASL is replaced and put back without a lost message or a restarted broker",
  { timeout: SCENARIO_TIMEOUT_MS },
  () =>
    replaceAndRevert({
      folder: testFolder(),
      version: NEWEST_VERSION,
      isStatic: false,
      controller: node(jaas("controller", ...USERS)),
      broker: node(jaas("broker")),
      client: {
        "security.protocol": "SASL_PLAINTEXT",
        "sasl.mechanism": "PLAIN",
        "sasl.jaas.config": jaas("admin"),
      },
    }),
);
