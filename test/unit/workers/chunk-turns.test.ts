import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { ConnectionRank } from "../../../src/limits/connection-limit.ts";
import { ChunkTurns } from "../../../workers/controller/chunk-turns.ts";

const { UNAUTHENTICATED, ANONYMOUS, AUTHENTICATED, BROKER, VOTER } = ConnectionRank;

test("large chunks that arrive together are handled in separate turns", async () => {
  const order: string[] = [];
  const turns = new ChunkTurns(async () => void order.push(await setImmediate("turn")));
  const ranks = [UNAUTHENTICATED, ANONYMOUS, AUTHENTICATED];
  await Promise.all(
    ranks.map((rank, i) => turns.take(rank, 4096, () => true)?.then(() => order.push(`${i}`))),
  );
  expect(order).toEqual(["0", "turn", "1", "turn", "2"]);
});

test("small chunks, brokers and voters do not wait", () => {
  const turns = new ChunkTurns(() => setImmediate());
  expect(turns.take(UNAUTHENTICATED, 4095, () => true)).toBeNull();
  expect(turns.take(BROKER, 65_536, () => true)).toBeNull();
  expect(turns.take(VOTER, 65_536, () => true)).toBeNull();
});

test("the chunks of closed connections take no turn", async () => {
  let turnCount = 0;
  const turns = new ChunkTurns(async () => void turnCount++);
  await Promise.all(
    [false, true, false].map((isOpen) => turns.take(ANONYMOUS, 4096, () => isOpen)),
  );
  expect(turnCount).toBe(1);
});
