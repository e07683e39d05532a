/**
 * Many log feeds at one gateway, which share calls to a controller, in workerd, where each feed is
 * a separate request.
 */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { LogRecordType } from "../../../client/generated/types.ts";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { type RunningQuorum, start } from "../../../host/local/start.ts";
import { STANDARD_AUTHORIZER } from "../../../src/controller/config/controller-config.ts";
import { MAIN } from "../../harness/command.ts";
import { freeTriple } from "../../support/free-triple.ts";

const data = mkdtempSync(join(tmpdir(), "quorate-feeds-"));
let quorum: RunningQuorum;
let admin: QuorateClient;
let adminToken = "";
/** The URLs of the gateways. Only one of them belongs to the active controller. */
let urls: readonly string[];

beforeAll(async () => {
  const httpPort = await freeTriple();
  const properties = {
    "quorate.http.authentication.required": "true",
    "authorizer.class.name": STANDARD_AUTHORIZER,
    "super.users": "User:admin;User:ANONYMOUS",
  };
  const options = { data, processes: true, properties, httpPort, kafkaPort: await freeTriple() };
  quorum = await start({ ...options, controllerIds: [1, 2, 3], program: MAIN }, () => {});
  adminToken = quorum.accessToken ?? "";
  urls = [0, 1, 2].map((index) => `http://127.0.0.1:${httpPort + index}`);
  admin = new QuorateClient({ url: quorum.baseUrl, token: adminToken });
});

afterAll(async () => {
  await quorum.close();
  rmSync(data, { recursive: true });
});

/** A log feed and the text that it has received. */
class Feed {
  readonly #abort = new AbortController();
  text = "";
  isOver = false;

  constructor(url: string, token: string, query: string) {
    void this.#follow(`${url}/kafka/v3/clusters/${quorum.clusterId}/log/feed${query}`, token);
  }

  async #follow(url: string, token: string): Promise<void> {
    try {
      const headers = { authorization: `Bearer ${token}` };
      const open = () => fetch(url, { headers, signal: this.#abort.signal });
      let response = await open();
      // On a busy machine, some of many simultaneous requests time out at the gateway.
      while (response.status === 503) response = await response.text().then(open);
      expect(response.status).toBe(200);
      const decoder = new TextDecoder();
      for await (const chunk of response.body as ReadableStream<Uint8Array>) {
        this.text += decoder.decode(chunk, { stream: true });
      }
    } catch (error) {
      if (!this.#abort.signal.aborted) throw error;
    }
    this.isOver = true;
  }

  /** The offsets of the received records, in order. */
  offsets(): number[] {
    return [...this.text.matchAll(/^id: (\d+)-\d+\ndata: /gm)].map(([, offset]) => Number(offset));
  }

  /**
   * Whether the feed has reached an offset. The filter may have excluded the last records of a
   * batch.
   */
  isPast(offset: number): boolean {
    return [...this.text.matchAll(/^id: (\d+)-\d+$/gm)].some(([, id]) => Number(id) >= offset);
  }

  close(): void {
    this.#abort.abort();
  }
}

/** Makes a change and returns its offset. */
async function change(value: number): Promise<number> {
  const { offset } = await admin.clusterConfigs.set("log.retention.ms", String(value));
  return offset ?? Number.NaN;
}

async function offsetsOf(type: LogRecordType | null): Promise<number[]> {
  const { value } = await admin.log.read(type === null ? {} : { types: [type] });
  return value.data.map(({ offset }) => offset);
}

test("each of many log feeds receives every record once and in order while others disconnect", async () => {
  const queries = ["?offset=0", "?offset=0&type=CONFIG_RECORD"];
  const feeds = urls.flatMap((url) =>
    Array.from({ length: 60 }, (_, index) => new Feed(url, adminToken, queries[index % 2] ?? "")),
  );
  const leaving = urls.map((url) => new Feed(url, adminToken, "?offset=0"));
  let lastOffset = await change(1000);
  await expect
    .poll(() => [...feeds, ...leaving].every((feed) => feed.isPast(lastOffset)))
    .toBe(true);
  // Among them the feeds whose requests carry the shared calls.
  for (const feed of leaving) feed.close();
  for (let value = 1; value <= 20; value++) lastOffset = await change(value);
  await expect.poll(() => feeds.every((feed) => feed.isPast(lastOffset))).toBe(true);
  const all = (await offsetsOf(null)).filter((offset) => offset <= lastOffset);
  const chosen = (await offsetsOf("CONFIG_RECORD")).filter((offset) => offset <= lastOffset);
  expect(chosen.length).toBeGreaterThan(20);
  for (const [index, feed] of feeds.entries()) {
    expect(feed.offsets().filter((offset) => offset <= lastOffset)).toEqual(
      index % 2 === 0 ? all : chosen,
    );
    feed.close();
  }
});

test("a log feed ends when its access token or permission is revoked, and other feeds continue", async () => {
  const principals = ["User:alice", "User:bob", "User:carol"];
  const acls = principals.map((principal) => ({
    resource_type: "CLUSTER" as const,
    resource_name: "kafka-cluster",
    pattern_type: "LITERAL" as const,
    principal,
    host: "*",
    operation: "READ" as const,
    permission: "ALLOW" as const,
  }));
  await admin.acls.createMany(acls);
  const tokens = await Promise.all(
    principals.map(async (principal) => (await admin.accessTokens.create({ principal })).value),
  );
  const offset = await change(1);
  const feeds = tokens.flatMap(({ access_token }) =>
    urls.map((url) => new Feed(url, access_token, `?offset=${offset}`)),
  );
  await expect.poll(() => feeds.every((feed) => feed.isPast(offset))).toBe(true);
  const [, bob, carol] = tokens;
  const { offset: revokedAt } = await admin.accessTokens.revoke(bob?.token_id ?? "");
  await expect.poll(() => feeds.slice(3, 6).every(({ isOver }) => isOver)).toBe(true);
  const { host: _, ...carols } = { ...acls[0]!, principal: carol?.principal ?? "" };
  const { offset: deniedAt } = await admin.acls.delete(carols);
  await expect.poll(() => feeds.slice(6, 9).every(({ isOver }) => isOver)).toBe(true);
  const lastOffset = await change(2);
  await expect.poll(() => feeds.slice(0, 3).every((feed) => feed.isPast(lastOffset))).toBe(true);
  const endOf = (feed?: Feed) => [
    Math.max(...(feed?.offsets() ?? [])),
    feed?.text.split("\n").at(-3),
  ];
  for (const feed of feeds.slice(3, 6)) {
    const [last, end] = endOf(feed);
    expect(last).toBeLessThan(revokedAt ?? 0);
    expect(end).toBe(": 401 The access token is unknown, has expired or was revoked.");
  }
  for (const feed of feeds.slice(6, 9)) {
    const [last, end] = endOf(feed);
    expect(last).toBeLessThan(deniedAt ?? 0);
    expect(end).toBe(": 403 Not authorized: READ permission on the cluster is required.");
  }
  for (const feed of feeds) feed.close();
});
