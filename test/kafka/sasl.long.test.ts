/**
 * A stock broker and a stock tool authenticate at controllers that use SASL_PLAINTEXT among
 * themselves too.
 */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { QuorateClient } from "../../client/quorate-client.ts";
import { KafkaClient } from "../../host/local/demo/kafka-client.ts";
import { STANDARD_AUTHORIZER } from "../../src/controller/config/controller-config.ts";
import { propertiesText } from "../../src/state/java/java-properties.ts";
import { startControllers } from "../harness/controllers.ts";
import { createBroker } from "../harness/kafka/broker.ts";
import { ToolSession } from "../harness/kafka/tool-session.ts";
import type { ToolName } from "../harness/kafka/tools.ts";
import { testFolder } from "../support/command.ts";

const SCRAM_JAAS = "listener.name.controller.scram-sha-512.sasl.jaas.config";

function jaas(mechanism: string, options: Record<string, string>): string {
  const module = mechanism === "PLAIN" ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
  const text = Object.entries(options).map(([name, value]) => `${name}="${value}"`);
  return `org.apache.kafka.common.security.${module} required ${text.join(" ")};`;
}

function scramLogin(username: string) {
  return {
    "listener.security.protocol.map": "CONTROLLER:SASL_PLAINTEXT,PLAINTEXT:PLAINTEXT",
    "sasl.enabled.mechanisms": "SCRAM-SHA-512",
    "sasl.mechanism.controller.protocol": "SCRAM-SHA-512",
    [SCRAM_JAAS]: jaas("SCRAM", { username, password: `${username}-secret` }),
  };
}

/** For User:admin, at the active controller with this address. */
async function createDelegationToken(address: string) {
  const connection = await KafkaClient.open(Number(address.split(":").at(-1)));
  onTestFinished(() => connection.close());
  await connection.call("saslHandshake", { mechanism: "PLAIN" });
  await connection.call("saslAuthenticate", { authBytes: Buffer.from("\0admin\0admin-secret") });
  const created = await connection.call("createDelegationToken", {});
  expect(created).toMatchObject({ errorCode: 0, principalName: "admin" });
  return created;
}

test("a broker joins with SCRAM and short sessions, and tools log in with PLAIN and with both kinds of tokens", async () => {
  const folder = testFolder();
  const quorum = await startControllers({
    folder,
    ids: [1, 2, 3],
    properties: {
      ...scramLogin("voter"),
      "sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512",
      "listener.name.controller.plain.sasl.jaas.config": jaas("PLAIN", {
        user_admin: "admin-secret",
        user_alice: "alice-secret",
      }),
      "connections.max.reauth.ms": "5000",
      "authorizer.class.name": STANDARD_AUTHORIZER,
      "super.users": "User:voter;User:broker;User:admin;User:ANONYMOUS",
      "quorate.voter.principals": "1=User:voter;2=User:voter;3=User:voter",
      "delegation.token.secret.key": "key",
    },
    format: {
      addScram: ["voter", "broker"].map(
        (name) => `SCRAM-SHA-512=[name=${name},password=${name}-secret]`,
      ),
    },
  });
  onTestFinished(quorum.close);
  const { clusterId, bootstrap, controllers } = quorum;
  const broker = await createBroker({
    version: "4.3.1",
    nodeId: 21,
    controllers: bootstrap,
    clusterId,
    folder,
    properties: scramLogin("broker"),
  });
  onTestFinished(() => broker.kill());
  await broker.start();
  await broker.waitRunning();
  const tools = await ToolSession.start();
  onTestFinished(() => tools.close());
  const events = (name: string) => controllers.flatMap((controller) => controller.events(name));

  async function describeQuorum(
    mechanism: string,
    options: Record<string, string>,
  ): Promise<string> {
    const file = join(folder, "client.properties");
    const client = {
      "security.protocol": "SASL_PLAINTEXT",
      "sasl.mechanism": mechanism,
      "sasl.jaas.config": jaas(mechanism, options),
    };
    writeFileSync(file, propertiesText(Object.entries(client)));
    return await run("MetadataQuorumCommand", [
      "--bootstrap-controller",
      bootstrap,
      "--command-config",
      file,
      "describe",
      "--status",
    ]);
  }

  async function run(tool: ToolName, args: string[]): Promise<string> {
    const { stdout, stderr } = await tools.run(tool, args);
    return stdout + stderr;
  }

  const client = new QuorateClient({ url: controllers[0].baseUrl });
  const { value: access } = await client.accessTokens.create({ principal: "User:admin" });
  const { leader_id: leaderId } = (await client.quorum.get()).value;
  const delegation = await createDelegationToken(bootstrap.split(",")[leaderId - 1] ?? "");
  expect(
    await run("TopicCommand", [
      "--bootstrap-server",
      broker.bootstrap,
      "--create",
      "--topic",
      "orders",
    ]),
  ).toContain("Created topic orders.");
  expect(await describeQuorum("PLAIN", { username: "admin", password: "admin-secret" })).toContain(
    clusterId,
  );
  expect(
    await describeQuorum("PLAIN", { username: "token", password: access.access_token ?? "" }),
  ).toContain(clusterId);
  expect(
    await describeQuorum("SCRAM-SHA-256", {
      username: delegation.tokenId,
      password: Buffer.from(delegation.hmac).toString("base64"),
      tokenauth: "true",
    }),
  ).toContain(clusterId);
  expect(await describeQuorum("PLAIN", { username: "alice", password: "alice-secret" })).toContain(
    "ClusterAuthorizationException",
  );
  expect(await describeQuorum("PLAIN", { username: "alice", password: "guess" })).toContain(
    "Authentication failed: Invalid username or password",
  );

  expect(events("audit")).toContainEqual(
    expect.objectContaining({ request: "CreateTopics", outcome: "changed" }),
  );
  expect(events("authentication-failed")).toContainEqual(
    expect.objectContaining({ host: "127.0.0.1", user: "alice", reason: "wrong password" }),
  );
  expect(events("voter-refused")).toEqual([]);
});
