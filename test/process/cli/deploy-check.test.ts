/** Which files `quorate deploy check` reads, and which mistakes it finds in them. */

import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parse } from "smol-toml";
import { expect, test } from "vitest";
import { configWarnings, requireValidConfig } from "../../../cli/deploy/config-mistakes.ts";
import { wranglerPath } from "../../../cli/deploy/wrangler.ts";
import { readConfigFile } from "../../../cli/deploy/wrangler-config.ts";
import { STANDARD_AUTHORIZER } from "../../../src/controller/config/controller-config.ts";
import { MAIN, quorate, ROOT, testFolder } from "../../support/command.ts";
import { OFFLINE } from "../../support/dev-project.ts";

const BINDINGS = `durable_objects.bindings = [
  { name = "CONTROLLER", class_name = "ControllerObject" },
  { name = "REGISTRY", class_name = "RegistryObject" },
]`;
const FLAGS = 'compatibility_flags = ["no_web_socket_compression"]';
const OBJECTS = `${FLAGS}\n${BINDINGS}\ndurable_objects.code_update_strategy = { mode = "immediate" }`;
const INVALID = `${OBJECTS}\nvars.CONTROLLER_PROPERTIES."num.partitions" = "x"`;
const ROUTES = 'routes = [{ pattern = "quorate.example.com", custom_domain = true }]';
const NO_DELETION = '"delete.topic.enable" = "false"';
const PROTECTED = `[vars.CONTROLLER_PROPERTIES]
${NO_DELETION}
"authorizer.class.name" = "${STANDARD_AUTHORIZER}"
"super.users" = "User:admin"
"unclean.leader.election.enable" = "false"
"num.partitions" = "3"`;

function stored(name: string): string {
  return `secrets_store_secrets = [{ binding = "${name}", store_id = "1", secret_name = "a" }]`;
}

function checking(text: string): () => void {
  return () => requireValidConfig("wrangler.toml", parse(`${OBJECTS}\n${text}`));
}

function folderWith(files: Record<string, string>): string {
  const cwd = testFolder();
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true });
    writeFileSync(join(cwd, name), text);
  }
  return cwd;
}

test.each([
  ["delete.topic.enable has no effect in vars.", `[vars]\n${NO_DELETION}`],
  ["num.partitions has no effect in vars.", '[vars]\nnum.partitions = "3"'],
  ["no effect in vars.CONTROLLER_PROPERTY.", `[vars.CONTROLLER_PROPERTY]\n${NO_DELETION}`],
  ["no effect in vars.CONTROLER_PROPERTIES.", `[vars.CONTROLER_PROPERTIES]\n${NO_DELETION}`],
  ["no effect in observability.logs.", `[observability.logs]\n${NO_DELETION}`],
  ["CONTROLLER_PROPERTIES has no effect at the top level.", "[CONTROLLER_PROPERTIES]"],
  ["BACKUP_COUNT has no effect in triggers.", '[triggers]\nBACKUP_COUNT = "24"'],
  ["Invalid BACKUP_COUNT: expected 1 to 999.", 'vars.BACKUP_COUNT = "1000"'],
  ["Invalid DELETION_GRACE_SECONDS: expected", 'vars.DELETION_GRACE_SECONDS = "30d"'],
  ["Invalid QUORATE_BASE_PATH: expected", 'vars.QUORATE_BASE_PATH = "quorate/"'],
  ["Invalid CONTROLLER_PROPERTIES", 'vars.CONTROLLER_PROPERTIES = "num.partitions=3"'],
  ["Invalid BACKUPS: expected the binding of an R2", 'kv_namespaces = [{ binding = "BACKUPS" }]'],
  ["Invalid BACKUP_COUNT", 'services = [{ binding = "BACKUP_COUNT" }]'],
  ["put DELEGATION_TOKEN_SECRET_KEY", stored("DELEGATION_TOKEN_SECRET_KEY")],
  ["Unknown", `vars.CONTROLLER_PROPERTIES = '{ "quorate.typo": "1" }'`],
  ["BACKUP_COUNTS has no effect. Did you mean BACKUP_COUNT?", 'vars.BACKUP_COUNTS = "720"'],
  ["BACKUP_CONUT has no effect. Did you mean BACKUP_COUNT?", 'vars.BACKUP_CONUT = "720"'],
  ["Did you mean DELETION_GRACE_SECONDS?", 'vars.DELETION_GRACE_SECOND = "60"'],
  ["Did you mean CONTROLLER_LOCATIONS?", 'vars.CONTROLLER_LOCATION = "enam"'],
  ["Did you mean CONTROLLER_COUNT?", 'vars.controller_count = "1"'],
  ['Set "authorizer.class.name" in vars.', 'vars.KAFKA_AUTHORIZER_CLASS_NAME = "x"'],
  ["secret put DELEGATION_TOKEN_SECRET_KEY", 'vars.KAFKA_DELEGATION_TOKEN_SECRET_KEY = "x"'],
  ["turns off the workers.dev address", ROUTES],
  ["turns off the workers.dev address", 'route = "example.com/*"\n[vars]\nworkers_dev = true'],
])("a setting is refused with the words: %s", (words, text) => {
  expect(checking(text)).toThrow(words);
});

test("a Worker may have variables of its own, even with Kafka properties", () => {
  const own = '"site.name" = "x"\nTOPIC_PROPERTIES = { "min.insync.replicas" = "2" }';
  expect(checking(`${stored("API_KEY")}\n[vars]\nBACKUP_COUNT = 24\n${own}`)).not.toThrow();
});

test.each([
  "BACKUP_BUCKET",
  "BACKUP_ACCOUNT",
  "BACKUP_MOUNT",
  "CONTROLLER_URL",
  "CONTROLLER_IPS",
  "QUORATE_TOKEN",
  "KAFKA_BOOTSTRAP_SERVERS",
  "KAFKA_NUM_PARTITIONS",
  "SUPER_USERS",
])("a Worker's own variable %s is not taken for a misspelling", (name) => {
  expect(checking(`vars.${name} = "x"`)).not.toThrow();
});

test.each([
  `workers_dev = true\n${ROUTES}`,
  `workers_dev = false\n${ROUTES}`,
  `workers_dev = true\n[env.production]\n${OBJECTS}\n${ROUTES}`,
  "routes = []",
])("routes pass if they cannot turn off the workers.dev address by accident (%#)", (text) => {
  expect(checking(text)).not.toThrow();
});

test("an environment must not take over the top level's domain by accident", () => {
  const staging = `workers_dev = true\n${ROUTES}\n[env.staging]\n${OBJECTS}`;
  expect(checking(staging)).toThrow(
    "[env.staging]: this environment inherits the top level's routes",
  );
  expect(checking(`${staging}\nroutes = []`)).not.toThrow();
  expect(checking(`${staging}\n${ROUTES}`)).not.toThrow();
});

test("a cron trigger without the bucket BACKUPS gets a warning, also in an environment", () => {
  const bucket = (name: string) => `r2_buckets = [{ binding = "${name}", bucket_name = "b" }]`;
  const scheduled = `${OBJECTS}\ntriggers.crons = ["0 * * * *"]`;
  const cwd = folderWith({
    "wrangler.renamed.toml": `${scheduled}\n${bucket("BACKUP")}`,
    "wrangler.toml": `${scheduled}\n${bucket("BACKUPS")}
      [env.production]\n${OBJECTS}
      [env.staging]\n${OBJECTS}\ntriggers.crons = []`,
  });
  const { status, stderr } = quorate(["deploy", "check"], { cwd });
  expect(status).toBe(0);
  expect(stderr.split("\n").map((line) => line.split(" has a cron trigger but no R2")[0])).toEqual([
    "Warning: wrangler.renamed.toml",
    "Warning: wrangler.toml, [env.production]",
  ]);
});

test("WebSocket compression gets a warning, unless an environment inherits the flag", () => {
  const config = parse(`${FLAGS}\n[env.inherits]\n[env.own]\ncompatibility_flags = []`);
  expect(configWarnings("file", config)).toEqual([
    expect.stringMatching(/^Warning: file, \[env.own\] allows WebSocket compression/),
  ]);
  expect(configWarnings("file", {})).toHaveLength(1);
});

test.each(["ControllerObject", "RegistryObject"])("%s must be in the same Worker", (name) => {
  const inWorker = (worker: string) => () => {
    const objects = OBJECTS.replace(`"${name}"`, `$&, script_name = "${worker}"`);
    requireValidConfig("file", parse(`name = "app"\n${objects}`));
  };
  expect(inWorker("objects")).toThrow("has a script_name");
  expect(inWorker("app")).not.toThrow();
});

test.each(["wrangler.toml", "examples/cloudflare/wrangler.toml"])("%s gets no warning", (path) => {
  expect(configWarnings(path, readConfigFile(join(ROOT, path)))).toEqual([]);
});

test.each(["wrangler.toml", "examples/cloudflare/wrangler.toml"])(
  "%s keeps the workers.dev address when a route is added",
  (path) => expect(readConfigFile(join(ROOT, path)).workers_dev).toBe(true),
);

test.each([
  ["turns off the workers.dev address", `${OBJECTS}\n${ROUTES}`],
  ["Invalid CONTROLLER_PROPERTIES: num.partitions: expected", INVALID],
  ["quorate.typo", `${OBJECTS}\nvars.CONTROLLER_PROPERTIES."quorate.typo" = "1"`],
  ["REGISTRY is missing", ""],
  ["do not inherit code_update_strategy", BINDINGS],
  ["lacks authorizer.class.name, super.users, delete.topic.enable. Set", OBJECTS],
])("an environment is refused with its name and the words: %s", (words, environment) => {
  expect(checking(`${PROTECTED}\n[env.production]\n${environment}`)).toThrow(
    new RegExp(`^wrangler.toml, \\[env.production\\]: .*${words}`),
  );
});

test("an environment must also repeat a protection that the top level has as JSON text", () => {
  const top = `vars.CONTROLLER_PROPERTIES = '{ "delete.topic.enable": "false" }'`;
  expect(checking(`${top}\n[env.production]\n${OBJECTS}`)).toThrow("lacks delete.topic.enable.");
});

test("an environment may turn off the protection of the top level explicitly", () => {
  const staging = `[env.staging]
    ${OBJECTS}
    [env.staging.vars.CONTROLLER_PROPERTIES]
    "delete.topic.enable" = "true"
    "authorizer.class.name" = ""
    "super.users" = ""`;
  expect(checking(`${PROTECTED}\n${staging}`)).not.toThrow();
});

test("a valid wrangler.jsonc passes, and another Worker's file is left alone", () => {
  const jsonc = `\uFEFF{ // A "comment
    "vars": { "SITE": "https://example.com/*,]\\"", /* another, */ },
    "compatibility_flags": ["no_web_socket_compression"],
    "durable_objects": ${JSON.stringify(parse(OBJECTS).durable_objects)},
  }`;
  const cwd = folderWith({ "wrangler.jsonc": jsonc, "wrangler.app.toml": 'name = "app"' });
  expect(quorate(["deploy", "check"], { cwd })).toEqual({
    status: 0,
    stdout: "Checked wrangler.jsonc.",
    stderr: "",
  });
});

test("every configuration in the folder is checked, unless the command names one", () => {
  const cwd = folderWith({
    "wrangler.toml": OBJECTS,
    "wrangler.json": JSON.stringify(parse(INVALID)),
  });
  expect(quorate(["deploy", "check"], { cwd })).toMatchObject({
    status: 1,
    stderr: expect.stringMatching(
      /^wrangler.json: Invalid CONTROLLER_PROPERTIES: num.partitions: expected/,
    ),
  });
  expect(quorate(["deploy", "check", "wrangler.toml"], { cwd }).stdout).toBe(
    "Checked wrangler.toml.",
  );
});

test("as a build command, it checks the file that Wrangler was given", () => {
  const production = `name = "production"
    main = "index.js"
    compatibility_date = "2026-10-01"
    build.command = '"${process.execPath}" "${MAIN}" deploy check'
    ${INVALID}`;
  const cwd = folderWith({ "wrangler.toml": OBJECTS, "deploy/production.toml": production });
  const args = [wranglerPath(), "deploy", "--dry-run", "-c", "deploy/production.toml"];
  const { status, output } = spawnSync(process.execPath, args, {
    cwd,
    env: { ...process.env, ...OFFLINE },
  });
  expect(output.join()).toContain(
    "deploy/production.toml: Invalid CONTROLLER_PROPERTIES: num.partitions: expected",
  );
  expect(status).toBe(1);
});
