/** The frames of a stream do not depend on the boundaries of its chunks. */

import * as fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import { attempt, MalformedError } from "../../../src/base/malformed-error.ts";
import { FrameSplitter, FrameTooLargeError } from "../../../src/protocol/frame-splitter.ts";

function stream(frames: readonly Uint8Array[]): Uint8Array {
  const parts = frames.flatMap((frame) => {
    const prefix = Buffer.alloc(4);
    prefix.writeInt32BE(frame.length);
    return [prefix, frame];
  });
  return Uint8Array.from(Buffer.concat(parts));
}

function hex(frames: readonly Uint8Array[]): string[] {
  return frames.map((frame) => Buffer.from(frame).toString("hex"));
}

test("FrameSplitter returns the same frames for any chunks and buffers nothing at the end", async () => {
  const frame = fc.oneof(
    fc.uint8Array({ maxLength: 6 }),
    fc.uint8Array({ minLength: 500, maxLength: 1500 }),
  );
  const cuts = fc.array(fc.integer({ min: 0, max: 700 }), { maxLength: 40 });
  await fc.assert(
    fc.property(fc.array(frame, { maxLength: 8 }), cuts, (frames, lengths) => {
      const bytes = stream(frames);
      const splitter = new FrameSplitter(2000);
      const out: Uint8Array[] = [];
      let position = 0;
      for (const length of lengths) {
        // The host reuses its buffer, so the splitter must have copied the buffered bytes.
        const piece = bytes.slice(position, position + length);
        const cut = splitter.push(piece);
        out.push(...cut.map((view) => view.slice()));
        piece.fill(0xee);
        position += piece.length;
      }
      out.push(...splitter.push(bytes.subarray(position)));
      expect(hex(out)).toEqual(hex(frames));
      expect(splitter.bufferedBytes).toBe(0);
    }),
    { numRuns: 200, seed: 5 },
  );
});

test("FrameSplitter does not change returned frames when later chunks arrive", () => {
  const frames = [Uint8Array.of(1, 2, 3), Uint8Array.of(4, 5), Uint8Array.of(6)];
  const bytes = stream(frames);
  const splitter = new FrameSplitter(100);
  const out: Uint8Array[] = [];
  for (const byte of bytes) out.push(...splitter.push(Uint8Array.of(byte)));
  expect(hex(out)).toEqual(["010203", "0405", "06"]);
});

test("FrameSplitter copies each byte about three times when a frame arrives in chunks of one byte", () => {
  const frame = new Uint8Array(2 ** 14).map((_, i) => i);
  const bytes = stream([frame]);
  const splitter = new FrameSplitter(frame.length);
  const copies = vi.spyOn(Uint8Array.prototype, "set");
  onTestFinished(() => copies.mockRestore());
  const out = [...bytes].flatMap((byte) => splitter.push(Uint8Array.of(byte)));
  const copiedBytes = copies.mock.calls.reduce((sum, [source]) => sum + source.length, 0);
  expect(copiedBytes).toBeGreaterThanOrEqual(bytes.length);
  expect(copiedBytes).toBeLessThanOrEqual(3 * bytes.length);
  expect(out).toHaveLength(1);
  expect(Buffer.compare(out[0]!, frame)).toBe(0);
});

test.each([
  ["negative", "ffffffff"],
  ["one byte over the limit", "000003e9"],
  ["the largest possible", "7fffffff"],
])("FrameSplitter rejects a length that is %s as soon as the prefix is complete", (_, prefix) => {
  const bytes = Buffer.from(prefix, "hex");
  expect(() => new FrameSplitter(1000).push(bytes)).toThrow(MalformedError);
  const splitter = new FrameSplitter(1000);
  expect(splitter.push(bytes.subarray(0, 3))).toEqual([]);
  expect(() => splitter.push(bytes.subarray(3))).toThrow(MalformedError);
});

test.each([
  ["is too large", "000003e9003a", FrameTooLargeError],
  ["is negative", "ffffffff003a", MalformedError],
  ["is too large, but follows a frame that is now lost", "0000000107000003e9003a", MalformedError],
])("FrameSplitter tells whether the stream can go on after a length that %s", (_, bytes, kind) => {
  const error = attempt(() => new FrameSplitter(1000).push(Buffer.from(bytes, "hex")));
  expect(error.constructor).toBe(kind);
});

test("FrameSplitter accepts an empty frame and a frame of the maximum length", () => {
  const frames = [new Uint8Array(1000), new Uint8Array(0)];
  expect(new FrameSplitter(1000).push(stream(frames))).toEqual(frames);
});
