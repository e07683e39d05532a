/** What the command line says after common mistakes, in a cluster without brokers. */

import { execFile } from "node:child_process";
import { afterAll, beforeAll, expect, test } from "vitest";
import { Quorate } from "../../harness/quorate.ts";
import { MAIN } from "../../support/command.ts";

let quorate: Quorate;

beforeAll(async () => {
  quorate = await Quorate.startInOneProcess();
});

afterAll(() => quorate.close());

/** The exit status, the standard output, and the standard error without the request id. */
function run(command: string, token = "") {
  const args = ["--no-warnings", MAIN, ...command.split(" ")];
  const env = { ...process.env, QUORATE_URL: quorate.controller(1).baseUrl, QUORATE_TOKEN: token };
  return new Promise((resolve) => {
    execFile(process.execPath, args, { env }, (error, stdout, stderr) =>
      resolve([error?.code ?? 0, stdout, stderr.replace(/\(request \S+\)/, "").trim()]),
    );
  });
}

test("quorate log notes an unknown topic on the standard error", async () => {
  expect(await run("log --topic typo")).toEqual([
    0,
    "",
    "The topic typo does not exist now. See `quorate topic list`.\nNothing in the log matches the filter.",
  ]);
});

test("a command that is denied to a bridge token asks for the token of an administrator", async () => {
  const { value } = await quorate.client().accessTokens.create({ principal: "Broker:bridge" });
  expect(await run("topic create orders", value.access_token)).toEqual([
    77,
    "",
    "Not authorized: CREATE permission on the topic is required. The token of Broker:bridge is for bridges, and has only the permissions of a broker. Pass the token of an administrator with --token-file or QUORATE_TOKEN.",
  ]);
});

test("a command with the bootstrap token says where access tokens come from", async () => {
  expect(await run("status", "ab".repeat(32))).toEqual([
    77,
    "",
    "The bearer token is not an access token. Expected: Authorization: Bearer kr_<id>_<secret>. The bootstrap token (BOOTSTRAP_TOKEN) is not valid inside a cluster. Pass an access token, such as the one from `quorate cluster create` or `quorate token first`, with --token-file or QUORATE_TOKEN.",
  ]);
});

test("creating a topic without brokers says to start one", async () => {
  expect(await run("topic create orders")).toEqual([
    65,
    "",
    "No broker can take a replica: none is active, or all their log directories are cordoned. Start a broker, and retry when `quorate broker list` shows it as active.",
  ]);
});
