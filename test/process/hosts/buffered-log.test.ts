/** The buffered request log of local hosts. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { freePorts } from "../../../host/ports.ts";
import { type SingleProcess, startSingleProcess } from "../../../host/workerd/single-process.ts";

const dataPath = mkdtempSync(join(tmpdir(), "quorate-lines-"));
const lines: string[] = [];
let workerd: SingleProcess;

beforeAll(async () => {
  const onLine = (line: string) => lines.push(line);
  const [httpPort = 0, kafkaPort = 0] = await freePorts(2);
  workerd = await startSingleProcess({
    dataPath,
    httpPort,
    kafkaPorts: new Map([[1, kafkaPort]]),
    onLine,
  });
});

afterAll(async () => {
  await workerd.kill();
  rmSync(dataPath, { recursive: true });
});

/** The request ids in the log, sorted. */
function loggedIds(): readonly string[] {
  return lines
    .filter((line) => line.startsWith('{"event":"request"'))
    .map((line) => (JSON.parse(line) as { requestId: string }).requestId)
    .sort();
}

async function request(): Promise<string> {
  const response = await fetch(`${workerd.baseUrl}/livez`);
  await response.text();
  return response.headers.get("x-request-id") ?? "";
}

test("the buffered log writes a single line without further requests", async () => {
  const id = await request();
  await expect.poll(loggedIds).not.toEqual([]);
  expect(loggedIds()).toEqual([id]);
});

test("the buffered log writes one line for each of many concurrent requests", async () => {
  const before = loggedIds();
  const ids = await Promise.all(Array.from({ length: 300 }, request));
  const all = [...before, ...ids].sort();
  await expect.poll(() => loggedIds().length).toBeGreaterThanOrEqual(all.length);
  expect(loggedIds()).toEqual(all);
});
