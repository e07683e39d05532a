/** A process loads the gateway at its first HTTP request. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { bundleWorker } from "../../../cli/hosts/bundle.ts";
import { startProcesses } from "../../../cli/hosts/processes.ts";

/** The call of `createApp`, with minified names. */
const CREATES_APP = /[\w$]+=[\w$]+\([\w$]+,\{accessOf:/g;

test("a process creates the gateway once, at the first of many concurrent requests, and answers all of them", async () => {
  const dataPath = mkdtempSync(join(tmpdir(), "quorate-lazy-"));
  const source = await bundleWorker();
  expect(source.match(CREATES_APP)).toHaveLength(1);
  // The platform refuses random values in the global scope, so this Worker cannot start if it creates the gateway there.
  const workerSource = source.replace(
    CREATES_APP,
    (call) => `probe=(crypto.randomUUID(),console.log("created")),${call}`,
  );
  const lines: string[] = [];
  const { promise: allLogged, resolve } = Promise.withResolvers<void>();
  const onLine = (_id: number, line: string): void => {
    lines.push(line);
    if (lines.filter((one) => one.includes('"event":"request"')).length === 20) resolve();
  };
  const processes = await startProcesses({ dataPath, controllerIds: [1], workerSource, onLine });
  onTestFinished(async () => {
    await processes.close();
    rmSync(dataPath, { recursive: true });
  });
  const url = `${processes.controllers[0]?.baseUrl}/livez`;
  const responses = await Promise.all(Array.from({ length: 20 }, () => fetch(url)));
  await allLogged;
  expect(responses.map(({ status }) => status)).toEqual(Array(20).fill(200));
  expect(lines.filter((line) => line === "created")).toEqual(["created"]);
});
