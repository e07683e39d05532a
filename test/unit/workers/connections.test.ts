// The table of open Kafka connections and its limits.

import { expect, test } from "vitest";
import { controllerConfig } from "../../../src/controller/config/controller-config.ts";
import { ConnectionLimit, ConnectionRank } from "../../../src/limits/connection-limit.ts";
import { CONNECTIONS } from "../../../src/limits/limits.ts";
import { MAX_BYTES_PER_EVENT, MIN_CHUNK_BYTES } from "../../../src/raft/fetch-response.ts";
import {
  type Connection,
  Connections,
} from "../../../workers/controller/connections/connections.ts";

const MIB = 1024 * 1024;

/** A connection whose client reads nothing. */
class Unread implements Connection {
  unsentBytes = 0;
  write(bytes: Uint8Array): void {
    this.unsentBytes += bytes.length;
  }
  close(): void {}
  abort(): void {
    this.unsentBytes = 0;
  }
}

const SMALL = { "max.connections": "1000", "max.connections.per.ip": "2" };

function tableOf(properties: Record<string, string> = SMALL) {
  const evicted: [number, string][] = [];
  const limits = { ...controllerConfig(properties), clientBufferBytes: 16 * MIB };
  return { evicted, table: new Connections(limits, (id, limit) => evicted.push([id, limit])) };
}

test("a full connection table evicts the connection with the oldest response", () => {
  const { table, evicted } = tableOf();
  const ids = Array.from({ length: 1000 }, () => table.add(new Unread(), null));
  for (const id of ids) table.write(id, new Uint8Array(1), 1000 + id);
  table.write(ids[0]!, new Uint8Array(1), 9000);
  const added = table.add(new Unread(), null);
  // The new connection has had no response, so it is evicted next.
  table.add(new Unread(), null);
  expect(evicted).toEqual([
    [ids[1], "connections"],
    [added, "connections"],
  ]);
});

test("an address with too many connections evicts only its own", () => {
  const { table, evicted } = tableOf();
  const ids = ["a", "b", "b", "b"].map((address) => table.add(new Unread(), address));
  expect(evicted).toEqual([[ids[1], "connections-per-address"]]);
});

test("a connection gets one response of any size, but no further one while it is unsent", () => {
  const { table, evicted } = tableOf();
  const id = table.add(new Unread(), null);
  table.write(id, new Uint8Array(13 * MIB), 1);
  expect(evicted).toEqual([]);
  table.write(id, new Uint8Array(1), 2);
  expect(evicted).toEqual([[id, "unsent-bytes"]]);
});

test("the limit on all unsent bytes evicts the oldest slow reader, and no client that has read", () => {
  const { table, evicted } = tableOf();
  const reader = new Unread();
  const ids = [reader, new Unread(), new Unread(), new Unread()].map((one) => table.add(one, null));
  for (const id of ids) {
    table.write(id, new Uint8Array(5 * MIB), 1);
    reader.unsentBytes = 0;
  }
  expect(evicted).toEqual([[ids[1], "unsent-bytes"]]);
});

test("the connection table drops bytes for a removed connection", () => {
  const { table } = tableOf();
  const connection = new Unread();
  const id = table.add(connection, null);
  table.write(id, new Uint8Array(1), 0);
  expect([table.remove(id), table.remove(id)]).toEqual([connection, null]);
  table.write(id, new Uint8Array(2), 0);
  expect(connection.unsentBytes).toBe(1);
});

test("an anonymous connection is evicted before an authenticated one with an older response", () => {
  const limit = new ConnectionLimit(10, 2);
  const anonymous = { address: "a", lastResponseAt: 2 };
  limit.add({ address: "a", lastResponseAt: 1, rank: ConnectionRank.AUTHENTICATED });
  limit.add(anonymous);
  expect(limit.add({ address: "a", lastResponseAt: 0 })?.connection).toBe(anonymous);
});

test.each([
  ["in total", null, 999],
  ["for one address", "a", 1],
])("the connection of a broker is evicted last at the limit %s", (_, address, kept) => {
  const { table, evicted } = tableOf();
  const broker = table.add(new Unread(), address);
  table.setRank(broker, ConnectionRank.BROKER);
  const others = Array.from({ length: 1004 }, (__, i) => {
    const id = table.add(new Unread(), address, ConnectionRank.AUTHENTICATED);
    table.write(id, new Uint8Array(1), i + 1);
    return id;
  });
  expect(evicted.map(([id]) => id)).toEqual(others.slice(0, -kept));
});

test("connections that have not authenticated evict only each other, first those of the address with the most", () => {
  const { table, evicted } = tableOf({ "max.connections": "1000" });
  const pending = (address: string) =>
    table.add(new Unread(), address, ConnectionRank.UNAUTHENTICATED);
  for (let i = 0; i < 999; i++) table.add(new Unread(), null, ConnectionRank.AUTHENTICATED);
  const honest = pending("10.0.0.1");
  const flood = Array.from({ length: CONNECTIONS.logins + 2 }, () => pending("10.0.0.2"));
  table.setRank(honest, ConnectionRank.AUTHENTICATED);
  expect(evicted).toEqual(flood.slice(0, 3).map((id) => [id, "connections"]));
});

test("the connection of a voter is subject to none of the limits on clients", () => {
  const { table, evicted } = tableOf();
  const voter = table.add(new Unread(), "a");
  table.setRank(voter, ConnectionRank.VOTER);
  const brokers = [1, 2, 3].map(() => table.add(new Unread(), "a", ConnectionRank.BROKER));
  for (let i = 0; i < 3; i++) table.write(voter, new Uint8Array(3.5 * MIB), i);
  expect(evicted).toEqual([[brokers[0], "connections-per-address"]]);
});

test("a client with the rights of a voter evicts its own connections, and not an idle one of a voter", () => {
  const { table, evicted } = tableOf();
  table.add(new Unread(), "voter", ConnectionRank.VOTER);
  const flood = Array.from({ length: 201 }, () =>
    table.add(new Unread(), "broker", ConnectionRank.VOTER),
  );
  expect(evicted).toEqual(flood.slice(0, 2).map((id) => [id, "connections"]));
});

test.each([
  ["one connection", [0, 0, 0, 0]],
  ["all connections", [0, 1, 2]],
])("the unsent bytes of %s of voters are limited", (_, receivers) => {
  const { table, evicted } = tableOf();
  const ids = [1, 2, 3].map(() => table.add(new Unread(), "a", ConnectionRank.VOTER));
  const response = new Uint8Array(3 * MIB);
  for (const index of receivers) table.write(ids[index]!, response, 0);
  expect(evicted).toEqual([[ids[0], "unsent-bytes"]]);
});

test("600 connections of one address can log in at once, and all stay open", () => {
  const { table, evicted } = tableOf({});
  const ids = Array.from({ length: 600 }, () =>
    table.add(new Unread(), "a", ConnectionRank.UNAUTHENTICATED),
  );
  for (const id of ids) table.setRank(id, ConnectionRank.AUTHENTICATED);
  expect(evicted).toEqual([]);
});

test.each([
  ["max.connections", "connections"],
  ["max.connections.per.ip", "connections-per-address"],
])("a client is refused if brokers occupy all of %s", (property, limit) => {
  const { table, evicted } = tableOf({ [property]: "1" });
  const { VOTER, BROKER, ANONYMOUS, AUTHENTICATED } = ConnectionRank;
  const ids = [VOTER, BROKER, ANONYMOUS, AUTHENTICATED].map((rank) =>
    table.add(new Unread(), "a", rank),
  );
  expect(evicted).toEqual(ids.slice(2).map((id) => [id, limit]));
});

test("300 brokers that each have an unsent part of a snapshot do not evict each other", () => {
  const { table, evicted } = tableOf();
  const sizes = Array.from({ length: 300 }, () => {
    const size = Math.min(Math.max(table.chunkBytes(1), MIN_CHUNK_BYTES), MAX_BYTES_PER_EVENT);
    table.write(table.add(new Unread(), null), new Uint8Array(size), 1);
    return size;
  });
  expect([sizes[0], sizes.at(-1), evicted]).toEqual([MAX_BYTES_PER_EVENT, MIN_CHUNK_BYTES, []]);
});

test("a client that has stopped reading makes the parts of others smaller for 5 s only", () => {
  const { table } = tableOf();
  table.write(table.add(new Unread(), null), new Uint8Array(8 * MIB), 0);
  expect([table.chunkBytes(4999), table.chunkBytes(5000)]).toEqual([0, 0.75 * MIB]);
});
