/** Requests that the gateway refuses before it parses their bodies. */

import { expect, test } from "vitest";
import { LiveGateway } from "../live-gateway.ts";

const secured = await LiveGateway.secured();
const open = LiveGateway.formatted();
const FORGED = { Authorization: `Bearer kr_${"A".repeat(12)}_${"A".repeat(43)}` };

test.each([
  ["POST", "/acls:batch", 8192, 401],
  ["POST", "/topics", 8192, 401],
  ["PUT", "/scram-users/alice/SCRAM-SHA-512", 1, 401],
  ["POST", "/topics", 1, 400],
])(
  "%s %s with %i invalid bytes and a forged token gets %i",
  async (method, path, bytes, status) => {
    const body = { unknown: "x".repeat(bytes) };
    expect((await secured.ask(method, path, body, FORGED)).status).toBe(status);
    expect((await secured.ask(method, path, body)).status).toBe(400);
  },
);

test.each<[Record<string, string>, number]>([
  [{ Origin: "https://evil.example" }, 403],
  [{ Origin: "http://localhost:3000", "Sec-Fetch-Site": "same-site" }, 403],
  [{ Origin: "null" }, 403],
  [{ Origin: "null", "Sec-Fetch-Site": "same-origin" }, 201],
  [{ Origin: "http://localhost" }, 201],
])("without authentication, a change with the headers %j gets %i", async (headers, status) => {
  const answer = await open.ask("POST", "/access-tokens", { principal: "User:a" }, headers);
  expect(answer.status).toBe(status);
});
