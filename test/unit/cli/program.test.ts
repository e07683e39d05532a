/** The rules that hold for every command, checked on the command tree. */

import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { commandsOf, fullNameOf } from "../../../cli/command/command-tree.ts";
import { EXIT_MEANINGS, ExitStatus, exitStatusOf } from "../../../cli/command/exit-status.ts";
import { setJson } from "../../../cli/command/output.ts";
import { examplesOf } from "../../../cli/help/help.ts";
import { EXAMPLES, OWN_STATUSES, TASKS } from "../../../cli/help/tasks.ts";
import { createProgram } from "../../../cli/program.ts";
import { QuorateError } from "../../../client/http/quorate-error.ts";
import * as recommended from "../../../src/state/model/operator-commands.ts";
import { COMMAND_REFERENCE, commandReference } from "../../../tools/command-reference.ts";

const ROOT = join(import.meta.dirname, "../../..");
const COMMANDS = commandsOf(await createProgram()).filter(({ commands }) => commands.length === 0);
const NAMES = COMMANDS.map(fullNameOf);

/** Parses a command line without running it. Returns the command and its options. */
async function parse(line: string) {
  const words = line.split(" ").filter((word) => !word.startsWith(">"));
  const program = await createProgram(words.slice(1));
  const parsed = Promise.withResolvers<{ name: string; options: Record<string, unknown> }>();
  for (const command of commandsOf(program).filter(({ commands }) => commands.length === 0)) {
    command.action(() =>
      parsed.resolve({ name: fullNameOf(command), options: command.optsWithGlobals() }),
    );
  }
  await program.parseAsync(words.slice(1), { from: "user" }).finally(() => setJson(false));
  return parsed.promise;
}

test("every command belongs to one task and has an example", async () => {
  const names = (await createProgram()).commands.map((command) => command.name());
  expect(names).toEqual(Object.values(TASKS).flat());
  expect(COMMANDS.filter((command) => examplesOf(command).length === 0).map(fullNameOf)).toEqual(
    [],
  );
});

test.each([
  ["--help", []],
  ["--json voter list", ["voter"]],
  ["help dev", ["dev"]],
  ["completion zsh", Object.values(TASKS).flat()],
])("quorate %s loads only the commands that it uses, and lists all", async (line, names) => {
  const program = await createProgram(line.split(" "));
  const loaded = program.commands.filter((command) => command.description() !== "");
  expect(loaded.map((command) => command.name())).toEqual(names);
  expect(program.helpInformation()).toBe((await createProgram()).helpInformation());
});

test.each(EXAMPLES)("the example is valid, also with --json: %s", async (example) => {
  const { name, options } = await parse(`${example} --json`);
  expect(`${example} `).toMatch(new RegExp(`^${name} `));
  expect(options.json).toBe(true);
});

const RECOMMENDED = Object.values(recommended.COMMANDS).map((one) =>
  (typeof one === "string" ? one : one(1 as never)).replaceAll("`", ""),
);

test.each(RECOMMENDED)("a message recommends a command that exists: %s", (line) => {
  const command = COMMANDS.find((one) => `${line} `.startsWith(`${fullNameOf(one)} `));
  expect(command).toBeDefined();
  const used = line.match(/--[a-z-]+/g) ?? [];
  expect(command?.options.map(({ long }) => long)).toEqual(expect.arrayContaining(used));
});

test("only one file of the state machine spells commands", () => {
  const isSpelled = (line: string) => !/^\s*(\/\/|\/?\*)/.test(line) && line.includes("`quorate ");
  const files = globSync("src/state/**/*.ts", { cwd: ROOT }).filter((file) =>
    readFileSync(join(ROOT, file), "utf8").split("\n").some(isSpelled),
  );
  expect(files).toEqual(["src/state/model/operator-commands.ts"]);
});

test("no command has an option that an option of the program would hide", () => {
  const isHidden = ({ long }: { long?: string }) => long === "--json" || long === "--version";
  expect(COMMANDS.filter(({ options }) => options.some(isHidden)).map(fullNameOf)).toEqual([]);
});

test.each([
  ["format -c=file -t=id", "id"],
  ["format -c file -t==id", "=id"],
  ["format -c file -t -c=id", "-c=id"],
  ["format --conf file --cluster=id --re 4.0", "id"],
  ["token first -t=id", "id"],
])("quorate %s has the cluster id %s", async (line, clusterId) => {
  const { options } = await parse(`quorate ${line}`);
  expect(options.clusterId).toBe(clusterId);
});

test("--json selects JSON logs", async () => {
  const { options } = await parse("quorate --json controller controller.properties");
  expect(options.log).toBe("json");
});

test("only the module that implements --json writes to the standard output", () => {
  const writers = globSync("{cli,host}/**/*.ts", { cwd: ROOT }).filter((file) =>
    /console\.(log|info|table)|process\.stdout\.write\((?!"")/.test(
      readFileSync(join(ROOT, file), "utf8"),
    ),
  );
  // The health check is a program of its own, and the output of the thread is a pipe to the main
  // one.
  expect(writers.sort()).toEqual([
    "cli/command/output.ts",
    "host/controller/container/health-check.ts",
    "host/network/front/http-thread.ts",
  ]);
});

test("every command whose verb destroys something has --yes", () => {
  const verb = / (delete|remove|replace|revoke|unregister|unclean|upgrade|downgrade|purge)$/;
  const unasked = COMMANDS.filter(
    (command) =>
      verb.test(fullNameOf(command)) && !command.options.some(({ long }) => long === "--yes"),
  );
  expect(unasked.map(fullNameOf)).toEqual([]);
});

test.each(NAMES)(
  "an unknown option of %s is an error of usage that names its help",
  async (name) => {
    const example = EXAMPLES.find((one) => `${one} `.startsWith(`${name} `));
    await expect(parse(`${example} --qqqqqq`)).rejects.toMatchObject({
      status: 64,
      message: `error: unknown option '--qqqqqq'\nRun \`${name} --help\` for usage.`,
    });
  },
);

test("every exit status has one documented meaning", () => {
  expect(Object.keys(EXIT_MEANINGS).map(Number)).toEqual([0, ...Object.values(ExitStatus)]);
  expect(NAMES).toEqual(expect.arrayContaining(Object.keys(OWN_STATUSES)));
  const own = Object.values(OWN_STATUSES).flatMap(Object.keys);
  expect(own.filter((status) => status in EXIT_MEANINGS)).toEqual([]);
});

test.each([
  [{ status: 400, errorCode: 40002 }, 65],
  [{ status: 404, errorCode: 40403 }, 66],
  [{ status: 404, errorCode: null }, 69],
  [{ status: 401, errorCode: 40101 }, 77],
  [{ status: 403, errorCode: 40301 }, 77],
  [{ status: 429, errorCode: 42902 }, 69],
  [{ status: 500, errorCode: 50002 }, 69],
  [{ status: 502, errorCode: null }, 69],
  [{ status: null, errorCode: null }, 69],
  [{ status: 503, errorCode: 50003, isOutcomeUnknown: true }, 75],
])("a request that fails with %j has the exit status %d, also as a cause", (facts, status) => {
  const cause = new QuorateError("", facts);
  expect([cause, new Error("", { cause })].map(exitStatusOf)).toEqual([status, status]);
});

test("docs/reference/commands.md is current; `npm run generate` writes it", async () => {
  expect(readFileSync(COMMAND_REFERENCE, "utf8")).toBe(await commandReference());
});
