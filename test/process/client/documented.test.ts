/**
 * The examples of docs/reference/client.md, compiled with the sources of the client and run in
 * order against a running quorum. The `@example` blocks of the client's classes are compiled too.
 */
import { execFile } from "node:child_process";
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, test } from "vitest";
import { Quorate } from "../../harness/quorate.ts";

const ROOT = fileURLToPath(new URL("../../../", import.meta.url));
const PAGE = readFileSync(join(ROOT, "docs/reference/client.md"), "utf8");
const EXAMPLES = examplesIn(PAGE);
const run = promisify(execFile);

let quorate: Quorate;
const folder = mkdtempSync(join(tmpdir(), "quorate-examples-"));
const file = join(folder, "tour.mts");

function examplesIn(markdown: string): string[] {
  return [...markdown.matchAll(/^```ts\n([\s\S]*?)^```$/gm)].map(([, code = ""]) => code);
}

function withClientPath(code: string): string {
  return code.replaceAll('"quorate/client"', `"${join(ROOT, "client/quorate-client.ts")}"`);
}

/** Saves each example in the client's doc comments as a module, and returns the paths. */
function writeCommentExamples(): string[] {
  return globSync("client/**/*.ts", { cwd: ROOT }).flatMap((source) => {
    const text = readFileSync(join(ROOT, source), "utf8").replaceAll(/^ +\* ?/gm, "");
    return examplesIn(text).map((code, index) => {
      const path = join(folder, `${basename(source, ".ts")}-${index}.mts`);
      writeFileSync(path, withClientPath(code));
      return path;
    });
  });
}

/** Nothing listens at port 1. */
function withAddresses(text: string): string {
  const { baseUrl } = quorate.controller(1);
  return text.replaceAll(":8079", ":1").replaceAll(/http:\/\/127.0.0.1:(8080|8787)/g, baseUrl);
}

beforeAll(async () => {
  // The broker sends one heartbeat, and has to stay active until the examples run.
  const properties = { "broker.session.timeout.ms": "3600000" };
  quorate = await Quorate.startInOneProcess({ release: "4.4", properties });
  const imports = EXAMPLES.flatMap((code) => code.match(/^import .*$/gm) ?? []);
  const code = EXAMPLES.map((one) => one.replaceAll(/^import .*\n/gm, "")).join("\n");
  const text = withClientPath(`${imports.join("\n")}\n${code}`);
  const token = await quorate.client().accessTokens.create({ principal: "User:app" });
  writeFileSync(file, withAddresses(text).replace("<access token>", token.value.access_token));
  const registration = {
    broker_id: 101,
    listeners: [{ name: "PLAINTEXT", host: "127.0.0.1", port: 9092 }],
  };
  const { brokers } = quorate.client();
  const { value, offset } = await brokers.register(registration);
  const { broker_epoch } = value;
  await brokers.heartbeat(101, { broker_epoch, current_metadata_offset: offset ?? 0 });
});

afterAll(async () => {
  rmSync(folder, { recursive: true });
  await quorate.close();
});

test("the examples of docs/reference/client.md and of the doc comments compile with the types of a browser only", async () => {
  const commentExamples = writeCommentExamples();
  expect(commentExamples.map((path) => basename(path))).toEqual(
    expect.arrayContaining([
      "broker-session-0.mts",
      "metadata-cache-0.mts",
      "quorate-client-0.mts",
      "quorate-error-0.mts",
    ]),
  );
  const browser = ["--lib", "es2024,dom,dom.iterable,dom.asynciterable", "--types", ""];
  const modules = ["--module", "nodenext", "--target", "es2024", "--allowImportingTsExtensions"];
  const strict = ["--strict", "--exactOptionalPropertyTypes", "--noUncheckedIndexedAccess"];
  const options = ["--noEmit", "--ignoreConfig", ...browser, ...modules, ...strict];
  const tsc = join(ROOT, "node_modules/.bin/tsc");
  const said = await run(tsc, [...options, file, ...commentExamples], { cwd: ROOT }).then(
    ({ stdout }) => stdout,
    (error: { stdout?: string }) => error.stdout,
  );
  expect(said).toBe("");
});

test("the examples of docs/reference/client.md print the output that the page shows", async () => {
  expect(EXAMPLES.length).toBeGreaterThan(5);
  const { stdout } = await run(process.execPath, [file]);
  const documented = EXAMPLES.flatMap((code) => code.match(/(?<=^\/\/ ).*$/gm) ?? []);
  const [leader, ...lines] = stdout.trim().split("\n");
  expect(leader).toMatch(/^controller \d+ leads in epoch \d+$/);
  expect(lines).toEqual(documented.slice(1).map(withAddresses));
});
