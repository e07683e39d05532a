/** The parser for server-sent events. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { EventStreamParser, type ServerSentEvent } from "../../../client/calls/event-stream.ts";

function parsed(chunks: Iterable<Uint8Array>): ServerSentEvent[] {
  const parser = new EventStreamParser();
  return [...chunks].flatMap((chunk) => parser.push(chunk));
}

function whole(text: string): ServerSentEvent[] {
  return parsed([new TextEncoder().encode(text)]);
}

test("a server-sent event has an id and data, and ends with an empty line", () => {
  expect(whole("id: 1\ndata: a\n\n")).toEqual([{ id: "1", data: "a" }]);
  expect(whole("id: 1\ndata: a\n")).toEqual([]);
  expect(whole("id:1\ndata:a\ndata: b\ndata\n\n")).toEqual([{ id: "1", data: "a\nb\n" }]);
});

test("a server-sent event does not inherit its id, and may have an id without data", () => {
  const text = "id: 1\ndata: a\n\n: heartbeat\nid: 5\n\ndata: b\n\n: heartbeat\n\n";
  expect(whole(text)).toEqual([
    { id: "1", data: "a" },
    { id: "5", data: null },
    { id: null, data: "b" },
  ]);
});

test("the event stream parser ignores comments and unknown fields, and keeps the retry time", () => {
  const parser = new EventStreamParser();
  const text =
    "\uFEFFretry: 250\n\n:: data: no\nevent: x\nnonsense\nretry: soon\nid: a\0b\ndata: y: z\n\n";
  expect(parser.push(new TextEncoder().encode(text))).toEqual([{ id: null, data: "y: z" }]);
  expect(parser.retryMs).toBe(250);
});

const line = fc.string({ unit: "grapheme" }).map((text) => text.replaceAll(/[\r\n]/g, ""));
const event = fc.record({ id: fc.nat(), data: fc.array(line, { minLength: 1, maxLength: 3 }) });

test("the event stream parser returns the same events however the bytes are split into chunks", async () => {
  const ends = fc.constantFrom("\n", "\r", "\r\n");
  const cuts = fc.array(fc.nat(), { maxLength: 40 });
  await fc.assert(
    fc.property(fc.array(event, { maxLength: 5 }), ends, cuts, (events, end, at) => {
      const text = events
        .map(({ id, data }) =>
          [`id: ${id}`, ...data.map((one) => `data: ${one}`), "", ""].join(end),
        )
        .map((block) => block.slice(0, block.length - end.length) + end)
        .join("");
      const bytes = new TextEncoder().encode(text);
      const places = [...new Set(at.map((place) => place % (bytes.length + 1)))].sort(
        (a, b) => a - b,
      );
      const chunks = [0, ...places].map((from, index) => bytes.subarray(from, places[index]));
      const expected = events.map(({ id, data }) => ({ id: String(id), data: data.join("\n") }));
      expect(parsed(chunks)).toEqual(expected);
      const single = Array.from(bytes, (_, index) => bytes.subarray(index, index + 1));
      expect(parsed(single)).toEqual(expected);
    }),
  );
});

test("the event stream parser refuses an event of more than 2^26 characters", () => {
  const parser = new EventStreamParser();
  expect(parser.push(new TextEncoder().encode("data: "))).toEqual([]);
  expect(() => parser.push(new Uint8Array(2 ** 26 + 1).fill(0x61))).toThrow(
    "an event has more than 67108864 characters",
  );
});
