import { expect, test } from "vitest";
import { ReadBatcher } from "../../../workers/directory/read-batcher.ts";

/** A controller and a clock that are controlled by the test. */
class Controller {
  nowMs = 0;
  readonly calls: {
    readonly lines: readonly string[];
    readonly call: PromiseWithResolvers<readonly string[]>;
  }[] = [];
  readonly background: Promise<unknown>[] = [];
  /** The timers of lingering batches. */
  readonly waits: { readonly ms: number; end(): void }[] = [];
  readonly reads = new ReadBatcher({
    nowMs: () => this.nowMs,
    waitUntil: (work) => this.background.push(work),
    wait: (ms) => {
      const wait = Promise.withResolvers<void>();
      this.waits.push({ ms, end: wait.resolve });
      return wait.promise;
    },
    send: (lines) => {
      const call = Promise.withResolvers<readonly string[]>();
      this.calls.push({ lines, call });
      return call.promise;
    },
  });

  /** Fires the first `count` timers. */
  async endWaits(count: number): Promise<void> {
    for (let index = 0; index < count; index++) {
      this.waits[index]?.end();
      await settled();
    }
  }

  /** The reads that were sent so far, by call. */
  async sent(): Promise<readonly (readonly string[])[]> {
    await settled();
    return this.calls.map(({ lines }) => lines);
  }

  async answer(index: number): Promise<void> {
    const { lines = [], call } = this.calls[index] ?? {};
    call?.resolve(lines.map((line) => `${line}!`));
    await settled();
  }
}

/** Runs all work that waits for no timer and no call. */
const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

test("A read is sent at once when no call is in flight", async () => {
  const controller = new Controller();
  const read = controller.reads.read("a");
  expect(await controller.sent()).toEqual([["a"]]);
  await controller.answer(0);
  expect(await read).toBe("a!");
});

test("Reads that arrive during a call are sent in one batch when it returns, and each gets its own reply", async () => {
  const controller = new Controller();
  const reads = ["a", "b", "c"].map((text) => controller.reads.read(text));
  expect(await controller.sent()).toEqual([["a"]]);
  await controller.answer(0);
  expect(await controller.sent()).toEqual([["a"], ["b", "c"]]);
  await controller.answer(1);
  expect(await Promise.all(reads)).toEqual(["a!", "b!", "c!"]);
});

test("A failed call rejects its own reads only", async () => {
  const controller = new Controller();
  const reads = Promise.allSettled(["a", "b"].map((text) => controller.reads.read(text)));
  await controller.sent();
  controller.calls[0]?.call.reject(new Error("lost"));
  expect(await controller.sent()).toEqual([["a"], ["b"]]);
  await controller.answer(1);
  expect(await reads).toEqual([
    { status: "rejected", reason: new Error("lost") },
    { status: "fulfilled", value: "b!" },
  ]);
});

test("A batch waits at most 20 ms for a call that hangs, and the next batch waits for the next call", async () => {
  const controller = new Controller();
  void controller.reads.read("hangs");
  void controller.reads.read("waits");
  controller.nowMs = 20;
  const soon = controller.reads.read("soon");
  expect(await controller.sent()).toEqual([["hangs"]]);
  controller.nowMs = 21;
  const late = controller.reads.read("late");
  const next = controller.reads.read("next");
  expect(await controller.sent()).toEqual([["hangs"], ["waits", "soon", "late"]]);
  await controller.answer(0);
  expect(await controller.sent()).toHaveLength(2);
  await controller.answer(1);
  await controller.answer(2);
  expect(await Promise.all([soon, late, next])).toEqual(["soon!", "late!", "next!"]);
});

test("A batch has at most 64 reads", async () => {
  const controller = new Controller();
  const reads = Array.from({ length: 1 + 64 + 1 }, (_, index) => controller.reads.read(`${index}`));
  const sizes = (await controller.sent()).map((lines) => lines.length);
  expect(sizes).toEqual([1, 64]);
  await controller.answer(1);
  await controller.endWaits(2);
  await controller.answer(2);
  await controller.answer(0);
  expect((await Promise.all(reads)).at(-1)).toBe("65!");
});

test("Reads whose replies exceeded the size of a response are sent again", async () => {
  const controller = new Controller();
  const reads = ["a", "b", "c", "d"].map((text) => controller.reads.read(text));
  await controller.sent();
  await controller.answer(0);
  controller.calls[1]?.call.resolve(["b!"]);
  expect(await reads[1]).toBe("b!");
  const late = controller.reads.read("late");
  expect(await controller.sent()).toEqual([["a"], ["b", "c", "d"], ["c", "d"]]);
  await controller.answer(2);
  expect(await controller.sent()).toHaveLength(4);
  await controller.answer(3);
  expect(await Promise.all([...reads, late])).toEqual(["a!", "b!", "c!", "d!", "late!"]);
});

test.each([
  [[], "Cannot match replies: 0 for 2 reads"],
  [["b!", "c!", "d!"], "Cannot match replies: 3 for 2 reads"],
])("The replies %j to two reads reject both", async (answers, message) => {
  const controller = new Controller();
  const reads = ["a", "b", "c"].map((text) => controller.reads.read(text));
  await controller.sent();
  await controller.answer(0);
  controller.calls[1]?.call.resolve(answers);
  const lost = { status: "rejected", reason: new Error(message) };
  expect(await Promise.allSettled(reads)).toEqual([
    { status: "fulfilled", value: "a!" },
    lost,
    lost,
  ]);
});

test("The call of a batch runs in waitUntil until it ends, also when it fails", async () => {
  const controller = new Controller();
  const reads = Promise.allSettled(["a", "b"].map((text) => controller.reads.read(text)));
  await controller.sent();
  await controller.answer(0);
  controller.calls[1]?.call.reject(new Error("lost"));
  await reads;
  expect(controller.background).toHaveLength(2);
  expect(await Promise.all(controller.background)).toEqual([undefined, undefined]);
});

/** One read in flight, and a call with eight reads that returned while eight more were queued. */
async function answeredMany(controller: Controller): Promise<void> {
  for (const count of [1, 8, 8]) {
    for (let index = 0; index < count; index++) void controller.reads.read("r");
    await settled();
    if (count === 1) continue;
    await controller.answer(controller.calls.length - 1);
  }
}

async function sizes(controller: Controller): Promise<readonly number[]> {
  return (await controller.sent()).map((lines) => lines.length);
}

test("After a reply to many reads the next batch lingers until half of their clients have sent another read", async () => {
  const controller = new Controller();
  await answeredMany(controller);
  expect(await sizes(controller)).toEqual([1, 8]);
  for (let index = 0; index < 3; index++) void controller.reads.read("again");
  expect(await sizes(controller)).toEqual([1, 8]);
  const last = controller.reads.read("again");
  expect(await sizes(controller)).toEqual([1, 8, 12]);
  await controller.answer(2);
  expect(await last).toBe("again!");
});

test("A batch lingers for 2 ms when no clients come back, and the next batches do not linger", async () => {
  const controller = new Controller();
  await answeredMany(controller);
  await controller.endWaits(1);
  expect(await sizes(controller)).toEqual([1, 8]);
  await controller.endWaits(2);
  expect(controller.waits.map(({ ms }) => ms)).toEqual([1, 1]);
  expect(await sizes(controller)).toEqual([1, 8, 8]);
  for (let index = 0; index < 8; index++) void controller.reads.read("r");
  await controller.answer(2);
  expect(await sizes(controller)).toEqual([1, 8, 8, 8]);
  for (let index = 0; index < 8; index++) void controller.reads.read("r");
  await controller.answer(3);
  expect(controller.waits).toHaveLength(3);
  expect(await sizes(controller)).toHaveLength(4);
});

test("The end of the linger time does not send a batch again that has reached its target size", async () => {
  const controller = new Controller();
  await answeredMany(controller);
  for (let index = 0; index < 4; index++) void controller.reads.read("again");
  void controller.reads.read("later");
  await controller.endWaits(1);
  expect(await sizes(controller)).toEqual([1, 8, 12]);
});

test("A batch lingers for as long as five reads arrive per millisecond, except in the first", async () => {
  const controller = new Controller();
  await answeredMany(controller);
  for (let index = 0; index < 4 + 64; index++) void controller.reads.read("r");
  expect(await sizes(controller)).toEqual([1, 8, 12, 64]);
  void controller.reads.read("r");
  await controller.answer(3);
  for (const [ended, coming] of [0, 5, 5, 4].entries()) {
    expect(await sizes(controller)).toEqual([1, 8, 12, 64]);
    for (let index = 0; index < coming; index++) void controller.reads.read("again");
    await controller.endWaits(1 + ended + 1);
  }
  expect(await sizes(controller)).toEqual([1, 8, 12, 64, 1 + 5 + 5 + 4]);
});

/** A call with eight reads has returned, and no read has arrived since. */
async function answeredAll(controller: Controller): Promise<void> {
  for (const count of [1, 8]) {
    for (let index = 0; index < count; index++) void controller.reads.read("r");
    await settled();
  }
  await controller.answer(0);
  await controller.answer(1);
  expect(await sizes(controller)).toEqual([1, 8]);
}

test("The first read after a reply to many reads lingers until half of their clients are back", async () => {
  const controller = new Controller();
  await answeredAll(controller);
  for (let index = 0; index < 3; index++) void controller.reads.read("again");
  expect(await sizes(controller)).toEqual([1, 8]);
  const last = controller.reads.read("again");
  expect(await sizes(controller)).toEqual([1, 8, 4]);
  await controller.answer(2);
  expect(await last).toBe("again!");
});

test("The first read after a reply to many reads is sent alone when no others arrive in 2 ms", async () => {
  const controller = new Controller();
  await answeredAll(controller);
  const read = controller.reads.read("again");
  await controller.endWaits(1);
  expect(await sizes(controller)).toEqual([1, 8]);
  await controller.endWaits(2);
  expect(await sizes(controller)).toEqual([1, 8, 1]);
  await controller.answer(2);
  expect(await read).toBe("again!");
});

test("A read that arrives more than a millisecond after a reply to many reads does not linger", async () => {
  const controller = new Controller();
  await answeredAll(controller);
  controller.nowMs += 2;
  void controller.reads.read("later");
  expect(await sizes(controller)).toEqual([1, 8, 1]);
  expect(controller.waits).toEqual([]);
});

test("Batches of fewer than eight reads do not linger", async () => {
  const controller = new Controller();
  for (const count of [1, 3, 3]) {
    for (let index = 0; index < count; index++) void controller.reads.read("r");
    await settled();
    await controller.answer(controller.calls.length - 1);
  }
  expect(controller.waits).toEqual([]);
  expect(await sizes(controller)).toEqual([1, 1, 2, 3]);
});
