import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Command } from "commander";
import { afterEach, expect, test, vi } from "vitest";
import { addFormatCommands } from "../../../cli/server/format-commands.ts";
import { readControllerFile } from "../../../host/controller/controller-file.ts";
import { lockDataFolder } from "../../../host/storage/data/data-lock.ts";
import { readMetaProperties } from "../../../host/storage/data/meta-properties.ts";
import { isFirstStart, readFormatDocument } from "../../../host/storage/data/metadata-directory.ts";
import { firstTokenOf } from "../../../host/storage/secrets/first-token.ts";
import { present } from "../../../src/base/assert.ts";
import { STANDARD_AUTHORIZER } from "../../../src/controller/config/controller-config.ts";
import { testFolder } from "../../support/command.ts";

const A = "JEXY6aqzQY-32P5TStzaFg";
const B = "MvDxzVmcRsaTz33bUuRU6A";
const STATIC = "controller.quorum.voters=7@localhost:9093";
const NETWORK = "quorate.http.listener=http://0.0.0.0:8080";

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

/** `$DIR` in `lines` is the folder of the test. */
function newController(lines = "") {
  const folder = testFolder();
  const directory = join(folder, "metadata");
  const file = join(folder, "controller.properties");
  const text = `process.roles=controller\nnode.id=7\nlog.dirs=${directory}\ncontroller.listener.names=C
    listeners=C://localhost:9093\ncontroller.quorum.bootstrap.servers=localhost:9093\n${lines}`;
  writeFileSync(file, text.replaceAll("$DIR", folder));
  /** Returns the printed lines. */
  const format = async (args: string): Promise<unknown[]> => {
    const log = vi.spyOn(console, "log").mockClear().mockReturnValue();
    const program = new Command().exitOverride().configureOutput({ writeErr: () => undefined });
    addFormatCommands(program);
    const words = ["format", "-c", file, "-t", "my cluster", ...args.split(" ").filter(Boolean)];
    await program.parseAsync(words, { from: "user" });
    return log.mock.calls.flat();
  };
  const document = () =>
    readFormatDocument(directory, present(readMetaProperties(directory), "formatted"));
  return { folder, directory, file, format, document };
}

test.each([
  ["", "", 1, "2"],
  ["", "-f group.version=0", 1, "2"],
  ["min.insync.replicas=1", "", 1, "1"],
  ["", "-f eligible.leader.replicas.version=0", undefined, undefined],
  // With a named release, the result is Apache's.
  ["", "-r 4.0", undefined, undefined],
  ["", "-f metadata.version=25", undefined, undefined],
  ["", "-r 4.1", 1, "1"],
  ["min.insync.replicas=3", "-r 4.1", 1, "3"],
])(
  "%j with %j gives eligible leader replicas the level %s, and prints min.insync.replicas=%s",
  async (lines, args, level, minIsr) => {
    const { format, document } = newController(lines);
    const warning = (await format(`--standalone ${args}`)).join();
    expect(document().features["eligible.leader.replicas.version"]).toBe(level);
    expect(/cluster-wide min.insync.replicas=(\d)/.exec(warning)?.[1]).toBe(minIsr);
  },
);

test("initial controllers determine the directory id in Kafka's meta.properties", async () => {
  const { directory, format, document } = newController();
  expect(await format(`-I 8@[::1]:2:${B},7@a:1:${A} -r 3.9 -f kraft.version=1`)).toEqual([
    `Formatting dynamic metadata voter directory ${directory} with metadata.version 3.9-IV0.`,
  ]);
  expect(readFileSync(join(directory, "meta.properties"), "latin1")).toBe(
    `version=1\ncluster.id=my cluster\nnode.id=7\ndirectory.id=${A}\n`,
  );
  expect(document()).toEqual({
    clusterId: "my cluster",
    node: { id: 7, directoryId: A },
    controllers: [
      { id: 7, host: "a", port: 1, directoryId: A },
      { id: 8, host: "::1", port: 2, directoryId: B },
    ],
    metadataVersion: 21,
    features: {},
    hasApacheDefaults: true,
    scramCredentials: [],
    accessToken: null,
  });
  expect(isFirstStart(directory)).toBe(true);
});

test.each([
  [
    "advertised.listeners=C://c.example:1",
    "-s",
    "dynamic metadata voter",
    [{ id: 7, host: "c.example", port: 1 }],
  ],
  ["", "-N", "dynamic metadata", []],
  ["", `-I 8@a:1:${A}`, "dynamic metadata", [{ id: 8 }]],
  [STATIC, "", "metadata", []],
  [STATIC, "-N -f kraft.version=0", "metadata", []],
])("%j with %j formats a %s directory", async (lines, args, kind, controllers) => {
  const { directory, format, document } = newController(lines);
  expect((await format(args))[0]).toBe(
    `Formatting ${kind} directory ${directory} with metadata.version 4.0-IV3.`,
  );
  expect(document().controllers).toMatchObject(controllers);
});

test("a SCRAM password is stored as the keys of the example in RFC 7677", async () => {
  const { directory, format, document } = newController();
  await format('-s -S SCRAM-SHA-256=[name=user,password=pencil,salt="W22ZaJ0SNY7soEsUEjb6gQ=="]');
  const hex = (text: string): string => Buffer.from(text, "base64").toString("hex");
  expect(document().scramCredentials).toEqual([
    {
      name: "user",
      mechanism: 1,
      iterations: 4096,
      salt: hex("W22ZaJ0SNY7soEsUEjb6gQ=="),
      storedKey: hex("WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY="),
      serverKey: hex("wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU="),
    },
  ]);
  expect(readFileSync(join(directory, "quorate-format.json"), "utf8")).not.toContain("pencil");
});

test.each([
  ["", "", "you must specify one of the following: --standalone,"],
  [STATIC, "-s", "You cannot specify controller.quorum.voters and format"],
  ["", `-N -I 7@a:1:${A}`, "cannot be used with option"],
  ["", "-s -N", "cannot be used with option"],
  ["", `-I 7@a:1:${A},7@b:1:${B}`, "Node id 7 was specified more than once."],
  ["", "-I 7@a:1", "No colon following port could be found."],
  ["", `-I 7@a:70000:${A}`, "Invalid port 70000"],
  ["", "-I 7@a:1:x", "Failed to parse directory ID"],
  ["", "-I 7@a:1:AAAAAAAAAAAAAAAAAAAAAQ", "Invalid reserved directory ID"],
  ["", "-s -f kraft.version=0", "Cannot set kraft.version to 0 if"],
  [STATIC, "-f kraft.version=1", "Cannot set kraft.version to 1 unless"],
  ["", "-s -r 4.0 -f metadata.version=25", "Use --release-version instead"],
  ["", "-s -f group.version", "equals sign not found"],
  ["", "-s -f other=1", "Cannot format with feature other"],
  ["", "-s -r 3.8", "Cannot format with release 3.8"],
  ["", "-s -S PLAIN=[name=a,password=b]", "The add-scram mechanism PLAIN is not supported."],
  ["", "-s -S SCRAM-SHA-512=[name=a]", "You must supply one of 'password' or 'saltedpassword'"],
  ["", "-s -S SCRAM-SHA-512=[name=a,saltedpassword=YQ==]", "You must supply 'salt'"],
  ["", "-s -S SCRAM-SHA-512=[name=a,password=b,iterations=1]", "must be >= 4096"],
  ["quorate.typo=1", "-s", "Unknown property quorate.typo"],
  [NETWORK, "-s", "set BOOTSTRAP_TOKEN or BOOTSTRAP_TOKEN_FILE"],
  [`${NETWORK}\nquorate.http.authentication.required=false`, "-s", "needs access tokens unless"],
])("%j with %j is refused before any change", async (lines, args, message) => {
  const { directory, format } = newController(lines);
  await expect(format(args)).rejects.toThrow(message);
  expect(existsSync(directory)).toBe(false);
});

test("controllers with the same bootstrap token store the same first access token", async () => {
  vi.stubEnv("BOOTSTRAP_TOKEN", "s".repeat(32));
  const { format, document } = newController(NETWORK);
  await format("-s");
  expect(document().accessToken).toEqual(present(await firstTokenOf("my cluster"), "set").first);
});

test("a formatted directory stays as it is, and must belong to the same node and cluster", async () => {
  const { directory, file, format, document } = newController();
  await format("-s");
  const first = document();
  await expect(format("-s")).rejects.toThrow(`Log directory ${directory} is already formatted.`);
  expect(await format("-s -g")).toEqual(["All of the log directories are already formatted."]);
  await expect(format("-s -g -t other")).rejects.toThrow("Expected other, but read my cluster");
  writeFileSync(file, "\nnode.id=8", { flag: "a" });
  await expect(format("-s -g")).rejects.toThrow(
    "Stored node id 7 doesn't match previous node id 8",
  );
  expect(document()).toEqual(first);
});

test("an interrupted format is repeated, but a database without meta.properties is kept", async () => {
  const { directory, format } = newController();
  await format("-s");
  rmSync(join(directory, "meta.properties"));
  await format("-s");
  rmSync(join(directory, "meta.properties"));
  mkdirSync(join(directory, "quorate/storage"));
  await expect(format("-s")).rejects.toThrow(
    "has the database of a controller, but no meta.properties",
  );
});

test("a controller may not start empty after --recover, or if only its metadata directory was lost", async () => {
  const { folder, directory, format } = newController(
    `${STATIC}\nlog.dirs=$DIR/data\nmetadata.log.dir=$DIR/metadata`,
  );
  await format("--recover");
  expect(isFirstStart(directory)).toBe(false);
  expect(readdirSync(join(folder, "data"))).toEqual([".lock", "meta.properties"]);
  rmSync(directory, { recursive: true });
  await format("-g");
  expect(isFirstStart(directory)).toBe(false);
});

test("the commands for all voters refuse a metadata directory", async () => {
  const { directory, format } = newController();
  await format("-s");
  await expect(lockDataFolder(directory)).rejects.toThrow(
    "is the metadata directory of one controller",
  );
});

test("a changed document or meta.properties is noticed", async () => {
  const { directory, format, document } = newController();
  await format("-s");
  const change = (name: string): void => {
    const path = join(directory, name);
    writeFileSync(path, readFileSync(path, "utf8").replace("my cluster", "my clustes"));
  };
  change("meta.properties");
  expect(document).toThrow("was changed or replaced");
  change("quorate-format.json");
  expect(document).toThrow("is missing or damaged");
});

test.each([
  ["00000000000000000000.log", "quorate controller <file> --adopt"],
  ["00000000000000000100-0000000002.checkpoint", "quorate controller <file> --adopt"],
  [
    "00000000000000000000-0000000000.checkpoint",
    "was formatted for Apache Kafka, and has no records",
  ],
])("a directory with Apache's %s is refused", async (name, message) => {
  const { directory, format } = newController();
  mkdirSync(join(directory, "__cluster_metadata-0"), { recursive: true });
  writeFileSync(join(directory, "__cluster_metadata-0", name), "records");
  await expect(format("-s -g")).rejects.toThrow(message);
});

const NO_AUTHORIZER = "authorizer.class.name is not set. Brokers do not authorize";
const SSL = ["listeners=C://:1", "listener.security.protocol.map=C:SSL"];

test.each([
  [[], false, []],
  [["listeners=C://[::1]:1", "quorate.http.listener=http://[::1]:1"], false, []],
  [["quorate.http.listener=http://127.0.0.2:1"], true, []],
  [
    ["listeners=C://:1"],
    false,
    ["The listener C at :1 uses PLAINTEXT on a network address", NO_AUTHORIZER],
  ],
  [
    SSL,
    false,
    ["accepts clients without a certificate", "quorate.voter.principals is not set", NO_AUTHORIZER],
  ],
  [
    [...SSL, "ssl.client.auth=required", "quorate.voter.principals=1=User:a"],
    false,
    [NO_AUTHORIZER],
  ],
  [[NETWORK], true, ["quorate.http.listener uses http on a network address"]],
  [["quorate.http.listener=https://c.example"], true, []],
  [
    ["num.io.threads=4"],
    false,
    ["These properties have no effect on this controller: num.io.threads."],
  ],
])("with the overrides %j, tokens are required: %s", (overrides, isRequired, warnings) => {
  const file = readControllerFile(newController().file, overrides);
  expect(file.config.httpAuthenticationRequired).toBe(isRequired);
  expect(file.warnings).toEqual(warnings.map((text) => expect.stringContaining(text)));
});

test.each([
  [[], false],
  [SSL, true],
  [[`authorizer.class.name=${STANDARD_AUTHORIZER}`], true],
  [[...SSL, "quorate.http.authentication.required=false"], false],
  [[...SSL, NETWORK], false],
])("with the overrides %j, HTTP requires the local token: %s", (overrides, needsLocalToken) => {
  expect(readControllerFile(newController().file, overrides).needsLocalToken).toBe(needsLocalToken);
});
