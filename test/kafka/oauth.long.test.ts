/**
 * A client logs in at a stock broker with Strimzi's OAuth library, which forwards the whole token
 * inside the principal.
 */

import { generateKeyPairSync, sign } from "node:crypto";
import { once } from "node:events";
import { globSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { QuorateClient } from "../../client/quorate-client.ts";
import { freePorts } from "../../host/ports.ts";
import { STANDARD_AUTHORIZER } from "../../src/controller/config/controller-config.ts";
import { propertiesText } from "../../src/state/java/java-properties.ts";
import { startControllers } from "../harness/controllers.ts";
import { createBroker } from "../harness/kafka/broker.ts";
import { runJava } from "../harness/kafka/jvm.ts";
import { pomOf, runMaven, toolRelease } from "../harness/kafka/releases.ts";
import { MAIN_CLASSES, toolFlags } from "../harness/kafka/tools.ts";
import { testFolder } from "../support/command.ts";

const LIBRARIES = ["server", "client"].map((part) => `io.strimzi:kafka-oauth-${part}:0.18.1`);
const STRIMZI = "io.strimzi.kafka.oauth";
const LOGIN_MODULE = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required";
const LISTENER = "listener.name.client.oauthbearer";

/**
 * Serves the public key of an authorization server. Returns its URL, and a function that issues
 * tokens of 8 KB.
 */
async function startIssuer() {
  const { publicKey, privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  const keys = [{ ...publicKey.export({ format: "jwk" }), kid: "key", use: "sig", alg: "RS256" }];
  const server = createServer((_, response) =>
    response.setHeader("Content-Type", "application/json").end(JSON.stringify({ keys })),
  );
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const tokenOf = (sub: string): string => {
    const exp = Math.floor(Date.now() / 1000) + 3600;
    const groups = Array.from({ length: 400 }, (_, index) => `department-${index}`);
    const signed = [
      { alg: "RS256", typ: "JWT", kid: "key" },
      { iss: url, typ: "Bearer", sub, exp, groups },
    ]
      .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
      .join(".");
    return `${signed}.${sign("sha256", Buffer.from(signed), privateKey).toString("base64url")}`;
  };
  return { url, tokenOf };
}

function oauthListener(issuerUrl: string, port: number, clientPort: number) {
  const listeners = `PLAINTEXT://127.0.0.1:${port},CLIENT://127.0.0.1:${clientPort}`;
  return {
    listeners,
    "advertised.listeners": listeners,
    "listener.security.protocol.map":
      "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,CLIENT:SASL_PLAINTEXT",
    "principal.builder.class": `${STRIMZI}.server.OAuthKafkaPrincipalBuilder`,
    "listener.name.client.sasl.enabled.mechanisms": "OAUTHBEARER",
    [`${LISTENER}.sasl.server.callback.handler.class`]: `${STRIMZI}.server.JaasServerOauthValidatorCallbackHandler`,
    [`${LISTENER}.sasl.jaas.config`]: `${LOGIN_MODULE} oauth.jwks.endpoint.uri="${issuerUrl}" oauth.valid.issuer.uri="${issuerUrl}" unsecuredLoginStringClaim_sub="unused";`,
  };
}

test("a client with an OAuth token of 8 KB creates and deletes a topic under its own name", async () => {
  const folder = testFolder();
  writeFileSync(join(folder, "pom.xml"), pomOf(LIBRARIES));
  await runMaven(folder, join(folder, "oauth"), "OAuth");
  const libraries = globSync(join(folder, "oauth", "*.jar"));
  const issuer = await startIssuer();
  const { clusterId, bootstrap, controllers, close } = await startControllers({
    folder,
    properties: {
      "authorizer.class.name": STANDARD_AUTHORIZER,
      "super.users": "User:ANONYMOUS;User:admin;User:alice",
    },
  });
  onTestFinished(close);
  const [port = 0, clientPort = 0] = await freePorts(2);
  const properties = oauthListener(issuer.url, port, clientPort);
  const node = { version: "4.3.1", nodeId: 21, controllers: bootstrap, clusterId, folder, port };
  const broker = await createBroker({ ...node, libraries, properties });
  onTestFinished(() => broker.kill());
  await broker.start();
  await broker.waitRunning();

  const release = await toolRelease();
  async function run(user: string, action: string): Promise<string> {
    const token = issuer.tokenOf(user);
    expect(token.length).toBeGreaterThan(8192);
    const file = join(folder, "client.properties");
    const login = {
      "security.protocol": "SASL_PLAINTEXT",
      "sasl.mechanism": "OAUTHBEARER",
      "sasl.jaas.config": `${LOGIN_MODULE} oauth.access.token="${token}";`,
      "sasl.login.callback.handler.class": `${STRIMZI}.client.JaasClientOauthLoginCallbackHandler`,
    };
    writeFileSync(file, propertiesText(Object.entries(login)));
    const target = ["--bootstrap-server", `127.0.0.1:${clientPort}`, "--command-config", file];
    const command = [MAIN_CLASSES.TopicCommand[0], ...target, action, "--topic", "orders"];
    const classpath = [release.classpath, ...libraries].join(":");
    const flags = await toolFlags(release);
    const { stdout, stderr } = await runJava({ classpath, flags, command }, { timeoutMs: 120_000 });
    return stdout + stderr;
  }

  const client = new QuorateClient({ url: controllers[0].baseUrl });
  const topics = async () => (await client.topics.list().all()).map((one) => one.topic_name);
  expect(await run("alice", "--create")).toContain("Created topic orders.");
  expect(await run("eve", "--delete")).toContain("TopicAuthorizationException");
  expect(await topics()).toEqual(["orders"]);
  expect(await run("alice", "--delete")).not.toContain("Exception");
  expect(await topics()).toEqual([]);
  await controllers[0].waitFor("audit", { request: "DeleteTopics", principal: "User:alice" });
});
