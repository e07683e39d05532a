/** The size of a connection's read buffer. */

import { expect, test } from "vitest";
import { firstBuffer, nextBuffer } from "../../../workers/controller/connections/read-buffer.ts";

test("the read buffer stays small for small requests", () => {
  const first = firstBuffer();
  expect(first.length).toBe(4096);
  const next = nextBuffer(first.subarray(0, 4095));
  expect(next.length).toBe(4096);
  expect(next.buffer).toBe(first.buffer);
});

test("the read buffer grows when it was filled, and stays large while reads are large", () => {
  const large = nextBuffer(firstBuffer());
  expect(large.length).toBe(65_536);
  for (const received of [65_536, 4096]) {
    const next = nextBuffer(large.subarray(0, received));
    expect(next.length).toBe(65_536);
    expect(next.buffer).toBe(large.buffer);
  }
});

test("the read buffer shrinks after a small read", () => {
  const large = nextBuffer(firstBuffer());
  const next = nextBuffer(large.subarray(0, 4095));
  expect(next.length).toBe(4096);
  expect(next.buffer.byteLength).toBe(4096);
});
