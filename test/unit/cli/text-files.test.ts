/** Files as editors and shells really save them are read correctly, or refused with the cause. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { readConfigFile } from "../../../cli/deploy/wrangler-config.ts";
import { readAssignmentFile } from "../../../cli/operations/assignment-file.ts";
import { readSizeFile } from "../../../cli/sizes/log-dirs.ts";
import { resolveConfigProviders } from "../../../host/controller/config-providers.ts";
import { containerProperties } from "../../../host/controller/container/variables.ts";
import { readSecurity } from "../../../host/controller/follow/command-config.ts";
import {
  bootstrapTokenIn,
  ensureBootstrapToken,
  readSecretFile,
} from "../../../host/storage/secrets/secret-sources.ts";
import { RestartCluster } from "../client/restart-cluster.ts";

const MARK = "\uFEFF";
const SIZES = '{"brokers":[{"broker":11,"logDirs":[{"partitions":[]}]}],"note":"café"}';

const folder = mkdtempSync(join(tmpdir(), "quorate-"));
afterAll(() => rmSync(folder, { recursive: true }));

function saved(text: string, encoding: BufferEncoding = "utf8", name = "file.toml") {
  const path = join(folder, name);
  writeFileSync(path, text, encoding);
  return path;
}

const provided = (path: string) =>
  resolveConfigProviders(
    new Map([
      ["config.providers", "file"],
      ["config.providers.file.class", "org.apache.kafka.common.config.provider.FileConfigProvider"],
      ["password", `\${file:${path}:key}`],
    ]),
    () => true,
  ).get("password");

const credentials = (path: string) => {
  const variables = { KAFKA_SSL_KEY_CREDENTIALS: relative("/etc/kafka/secrets", path) };
  return containerProperties(variables).get("ssl.key.password");
};

describe.each<[string, (path: string) => unknown, string, unknown]>([
  ["a secret", readSecretFile, "café\n", "café"],
  ["a file of variables", bootstrapTokenIn, "BOOTSTRAP_TOKEN=café\n", "café"],
  ["a config provider's file", provided, "key=café\n", "café"],
  ["a container's password", credentials, "café\r\n", "café"],
  ["Wrangler's configuration", (path) => readConfigFile(path).name, 'name = "café"\n', "café"],
  ["a file of sizes", (path) => [...readSizeFile(path).keys()], SIZES, [11]],
  [
    "a reassignment file",
    (path) => JSON.stringify(readAssignmentFile(path)).includes('"café"'),
    '{"partitions":[{"topic":"café","partition":0,"replicas":[11]}]}',
    true,
  ],
])("%s", (_kind, read, text, expected) => {
  test("may begin with a byte order mark", () => {
    expect(read(saved(MARK + text))).toEqual(expected);
  });

  test.each<[string, string, BufferEncoding]>([
    ["ISO 8859-1", text, "latin1"],
    ["UTF-16", MARK + text, "utf16le"],
    ["UTF-16 without a mark", text.replace("é", "e"), "utf16le"],
  ])("is refused in %s", (_name, content, encoding) => {
    const path = saved(content, encoding);
    expect(() => read(path)).toThrow(new RegExp(`^Cannot read ${path}.*: it is not UTF-8 text`));
  });
});

test("a bootstrap token after a byte order mark is kept", () => {
  const path = saved(`${MARK}BOOTSTRAP_TOKEN=mine\n`);
  ensureBootstrapToken(path);
  expect(readFileSync(path, "utf8")).toBe("BOOTSTRAP_TOKEN=mine\n");
});

test("a file of sizes may have other lines around its JSON, but must be complete", () => {
  const output = `Querying brokers\r\n${SIZES}\r\npod "kafka-tools" deleted\r\n`;
  expect([...readSizeFile(saved(output)).keys()]).toEqual([11]);
  expect(() => readSizeFile(saved(SIZES.slice(0, -1)))).toThrow(
    "Its JSON is incomplete or invalid",
  );
});

test("config set reads UTF-8 with a byte order mark, and sets nothing from ISO 8859-1", async () => {
  const cluster = await RestartCluster.start();
  const set = (path: string) => cluster.command(`config set --file ${path} --client-metrics apps`);
  await set(saved(`${MARK}match=client_id=café\n`));
  const path = saved("match=client_id=thé\n", "latin1");
  await expect(set(path)).rejects.toThrow(`Cannot read ${path}: it is not UTF-8 text.`);
  expect(await cluster.command("config get match --client-metrics apps")).toEqual([
    0,
    "client_id=café",
  ]);
});

describe("a properties file that Kafka reads too", () => {
  mkdirSync(join(folder, "mnt/shared/config"), { recursive: true });
  const mounted = (text: string, encoding?: BufferEncoding) => {
    saved(text, encoding, "mnt/shared/config/server.properties");
    return containerProperties({}, folder).get("password");
  };

  test("is in ISO 8859-1", () => {
    expect(mounted("password=café\n", "latin1")).toBe("café");
  });

  test.each(["# A comment\n", "\r\n"])("may have a byte order mark before %j", (line) => {
    expect(mounted(`${MARK}${line}password=secret\n`)).toBe("secret");
  });

  test.each<[BufferEncoding, string]>([
    ["utf8", "it begins with a byte order mark"],
    ["utf16le", "it is not ISO 8859-1 text"],
  ])("is refused if %s would hide a property", async (encoding, cause) => {
    expect(() => mounted(`${MARK}password=secret\n`, encoding)).toThrow(cause);
    const path = saved(`${MARK}security.protocol=SSL\n`, encoding);
    await expect(readSecurity(path, () => undefined)).rejects.toThrow(`${path}: ${cause}`);
  });
});
