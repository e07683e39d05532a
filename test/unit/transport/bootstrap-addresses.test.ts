/** The order in which connections try the addresses of a bootstrap name. */

import { isIP, type LookupFunction } from "node:net";
import { expect, test } from "vitest";
import { inTurns } from "../../../host/network/dialer/dial.ts";
import { lookupInTurn } from "../../../host/network/dialer/dialer.ts";
import { type DialRequest, PeerFailure } from "../../../workers/machine/dial.ts";

const THREE = ["10.0.0.2", "10.0.0.3", "::1", "10.0.0.1"];

test.each([
  [THREE, {}, THREE],
  [THREE, { turn: 0 }, ["10.0.0.1", "10.0.0.2", "10.0.0.3", "::1"]],
  [THREE, { turn: 2 }, ["10.0.0.3", "10.0.0.2", "::1", "10.0.0.1"]],
  [THREE, { turn: 4, isExact: true }, ["10.0.0.2"]],
  [["::1", "127.0.0.1"], { turn: 1, isExact: true }, ["::1", "127.0.0.1"]],
  [["::1", "::1", "127.0.0.1"], { turn: 1, isExact: true }, ["::1", "::1", "127.0.0.1"]],
])("the addresses %j are tried for %j as %j", (addresses, request, expected) => {
  const entries = (texts: string[]) => texts.map((one) => ({ address: one, family: isIP(one) }));
  const lookup: LookupFunction = (_host, _options, callback) => callback(null, entries(addresses));
  let result: unknown;
  lookupInTurn(lookup, request)("all", { all: true }, (_, found) => (result = found));
  expect(result).toEqual(entries(expected));
});

test.each([
  [new Error("not the leader"), false, 10],
  [new PeerFailure("unreachable", "its controller does not run"), false, 10],
  [new PeerFailure("authentication-failed", "wrong password"), false, 1],
  [new Error("another address has the leader"), true, 1],
])("after %s, the attempts of a command end (%s, %i)", async (error, isOver, count) => {
  const turns: unknown[] = [];
  const attempt = async ({ turn }: DialRequest) => {
    turns.push(turn);
    throw error;
  };
  await expect(inTurns({ host: "all", port: 1 }, attempt, () => isOver)).rejects.toBe(error);
  expect(turns).toEqual([...Array(count).keys()]);
});
