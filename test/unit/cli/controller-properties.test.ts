/**
 * What `quorate format` and `quorate controller` make of the properties file: config providers, and
 * properties without effect.
 */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { readControllerFile } from "../../../host/controller/controller-file.ts";

const PACKAGE = "org.apache.kafka.common.config.provider";
const folder = mkdtempSync(join(tmpdir(), "quorate-properties-"));
writeFileSync(join(folder, "secrets"), "key = gehe\\\n  imnis ä\n");
writeFileSync(join(folder, "partitions"), "7\n");
afterAll(() => rmSync(folder, { recursive: true }));

const variable = (...parts: string[]): string => `\${${parts.join(":")}}`;

function fileWith(lines: string) {
  const path = join(folder, "controller.properties");
  const text = `
    process.roles=controller
    node.id=1
    controller.quorum.voters=1@localhost:9093
    controller.listener.names=CONTROLLER
    listeners=CONTROLLER://localhost:9093
    config.providers=file,dir,env
    config.providers.file.class=${PACKAGE}.FileConfigProvider
    config.providers.dir.class=${PACKAGE}.DirectoryConfigProvider
    config.providers.env.class=${PACKAGE}.EnvVarConfigProvider
    ${lines}`;
  writeFileSync(path, text);
  return readControllerFile(path);
}

test("Kafka's three config providers supply values, and other variables stay", () => {
  vi.stubEnv("ADMINISTRATOR", "alice");
  onTestFinished(() => void vi.unstubAllEnvs());
  const { config, warnings } = fileWith(`
    config.providers.file.param.allowed.paths=${folder}
    delegation.token.secret.key=${variable("file", `${folder}/secrets`, "key")}
    num.partitions=${variable("dir", folder, "partitions")}
    super.users=User:${variable("env", "ADMINISTRATOR")};User:${variable("other", "x")}`);
  expect(config).toMatchObject({
    delegationTokenSecretKey: "geheimnis ä",
    numPartitions: 7,
    superUsers: new Set(["User:alice", `User:${variable("other", "x")}`]),
  });
  expect(warnings).toEqual([]);
});

test.each([
  ["", variable("env", "NO_SUCH_VARIABLE")],
  ["", variable("file", `${folder}/secrets`, "other")],
  ["", variable("dir", `${folder}/x`, "../partitions")],
  ["config.providers.env.param.allowlist.pattern=PAT", variable("env", "PATH")],
  [
    `config.providers.dir.param.allowed.paths=${folder.slice(0, -1)}`,
    variable("dir", folder, "partitions"),
  ],
  [
    `config.providers.file.param.allowed.paths=${folder}/other`,
    variable("file", `${folder}/secrets`, "key"),
  ],
])("a variable without a value is refused (%#)", (parameter, value) => {
  expect(() => fileWith(`${parameter}\ndelegation.token.secret.key=${value}`)).toThrow(
    `Invalid delegation.token.secret.key: the config provider has no value for ${value}.`,
  );
});

test("another config provider is refused only where a property with an effect uses it", () => {
  const vault = "config.providers.env.class=com.example.Vault";
  expect(() => fileWith(`${vault}\nnum.partitions=${variable("env", "A")}`)).toThrow(
    `Unsupported property ${vault}`,
  );
  expect(fileWith(`${vault}\nbroker.rack=${variable("env", "A")}`).warnings).toEqual([
    "These properties have no effect on this controller: broker.rack.",
  ]);
});

test("a variable needs no value if the controller listener replaces its property", () => {
  const { warnings } = fileWith(`
    listener.security.protocol.map=CONTROLLER:SSL
    ssl.keystore.password=${variable("env", "NO_SUCH_VARIABLE")}
    listener.name.controller.ssl.keystore.password=secret`);
  expect(warnings).toEqual([
    "These properties have no effect on this controller: ssl.keystore.password.",
  ]);
});

test("the properties without effect become one warning", () => {
  expect(fileWith("num.io.threads=8\nssl.client.auth=required").warnings).toEqual([
    "These properties have no effect on this controller: num.io.threads, ssl.client.auth.",
  ]);
});

test.each([
  ["sasl.jaas.config", variable("env", "NO_SUCH_VARIABLE"), "the config provider has no value"],
  ["sasl.server.callback.handler.class", "x.Y", "Quorate cannot run"],
])("%s is also checked for a listener whose name has a dot", (key, value, message) => {
  const lines = `
    controller.listener.names=C.X
    listeners=C.X://localhost:9093
    listener.security.protocol.map=C.X:SASL_PLAINTEXT
    sasl.enabled.mechanisms=PLAIN
    listener.name.c.x.plain.${key}=${value}`;
  expect(() => fileWith(lines)).toThrow(`${key}: ${message}`);
});
