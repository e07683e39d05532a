/** Text of clients and gateways cannot control the terminal of an operator. */

import { once } from "node:events";
import { createServer } from "node:http";
import { connect } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { startBridge } from "../../../host/bridge/bridge.ts";
import { freePorts, LOOPBACK } from "../../../host/ports.ts";
import { logJson } from "../../../src/base/log-json.ts";
import { logLine } from "../../../workers/bindings/log.ts";

const HOSTILE = "a\u001b[2J\u0007\u009b\u202eb";

test("a log line escapes all control characters", () => {
  const log = vi.spyOn(console, "log").mockImplementation(() => {});
  onTestFinished(() => log.mockRestore());
  vi.setSystemTime(0);
  onTestFinished(() => void vi.useRealTimers());
  logLine("audit", { name: HOSTILE });
  expect(log.mock.calls).toEqual([
    [
      String.raw`{"event":"audit","name":"a\u001b[2J\u0007\u009b\u202eb","time":"1970-01-01T00:00:00.000Z"}`,
    ],
  ]);
});

test("JSON output escapes invisible characters, and keeps visible ones", () => {
  const text = "\u2060\ufeff\u{e0041}\u00ad\u3164\u2029é😀";
  expect(logJson(text)).toBe('"\\u2060\\ufeff\\udb40\\udc41\\u00ad\\u3164\\u2029é😀"');
  expect(JSON.parse(logJson(text))).toBe(text);
});

test("the bridge prints a refusal without its control characters", async () => {
  const [httpPort = 0, kafkaPort = 0] = await freePorts(2);
  const gateway = createServer((_, response) => response.writeHead(403).end(HOSTILE));
  onTestFinished(() => void gateway.close());
  await once(gateway.listen(httpPort, LOOPBACK), "listening");
  const { promise: printed, resolve: print } = Promise.withResolvers<string>();
  const bridge = await startBridge({
    url: `http://${LOOPBACK}:${httpPort}`,
    ports: new Map([[1, kafkaPort]]),
    print,
  });
  onTestFinished(() => bridge.close());
  connect(kafkaPort, LOOPBACK).on("error", () => {});
  expect(await printed).toContain(": HTTP 403 a?[2J???b This response");
});
