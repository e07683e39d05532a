/** The moments that the commands and the console read. */

import { expect, test } from "vitest";
import { type MomentContext, parseMoment } from "../../../client/sentences/moment.ts";

const nowMs = Date.parse("2027-01-05T08:00:00Z");

function read(text: string, context: Partial<MomentContext> = {}) {
  const { offset, timestampMs } = parseMoment(text, {
    nowMs,
    zone: "UTC",
    localZone: "UTC",
    ...context,
  });
  return timestampMs === undefined ? (offset ?? "now") : new Date(timestampMs).toISOString();
}

test.each([
  ["Now", "now"],
  ["just now", "now"],
  [" 68 ", 68],
  ["offset\u00a068 (2027-01-05 07:03:22 UTC)", 68],
  ["90s", "2027-01-05T07:58:30.000Z"],
  ["500 ms ago", "2027-01-05T07:59:59.500Z"],
  ["1H ago", "2027-01-05T07:00:00.000Z"],
  ["6 Minutes Ago", "2027-01-05T07:54:00.000Z"],
  ["6 min ago", "2027-01-05T07:54:00.000Z"],
  ["2 days ago", "2027-01-03T08:00:00.000Z"],
  ["7:03", "2027-01-05T07:03:00.000Z"],
  ["2027-01-04", "2027-01-04T00:00:00.000Z"],
  ["2027-01-05T07:03:22.120Z", "2027-01-05T07:03:22.120Z"],
  ["2027-01-05 07:03:22,12", "2027-01-05T07:03:22.120Z"],
  ["20270105T070322Z", "2027-01-05T07:03:22.000Z"],
  ["2027-01-05 07:03:22 UTC", "2027-01-05T07:03:22.000Z"],
  ["2027-01-05 16:03:22 Asia/Tokyo", "2027-01-05T07:03:22.000Z"],
  ["2026-07-01 12:00 America/New_York", "2026-07-01T16:00:00.000Z"],
  ["2027-01-05T16:03:22+09:00", "2027-01-05T07:03:22.000Z"],
  ["2027-01-05T01:33-0530", "2027-01-05T07:03:00.000Z"],
  ["16:03 UTC+9", "2027-01-05T07:03:00.000Z"],
  ["1969-07-20 20:17", "1970-01-01T00:00:00.000Z"],
  ["23:50", "2027-01-04T23:50:00.000Z"],
  ["08:02", "2027-01-05T08:02:00.000Z"],
])("%j is read as %s", (text, expected) => {
  expect(read(text)).toBe(expected);
});

test.each([
  ["", 'Cannot read "". Expected an offset'],
  ["68.", 'Cannot read "68.". Expected an offset'],
  ["1M ago", 'Cannot read "1M ago". Expected an offset'],
  ["5w", 'Cannot read "5w". Expected an offset'],
  ["2026-02-31", "2026-02-31 00:00:00 does not exist in UTC."],
  ["2026-13-01 10:00", "2026-13-01 10:00:00 does not exist in UTC."],
  ["25:00", "2027-01-05 25:00:00 does not exist in UTC."],
  ["2026-03-29 02:30 Europe/Berlin", "2026-03-29 02:30:00 does not exist in Europe/Berlin."],
  [
    "2026-10-25 02:30 Europe/Berlin",
    "occurred twice in Europe/Berlin. Use 2026-10-25T00:30:00Z or 2026-10-25T01:30:00Z.",
  ],
  ["7:03 BST", '"BST" is not a time zone.'],
  ["7:03 pm", '"pm" is not a time zone. Use the 24-hour clock'],
  ["7:03 Asia/Atlantis", '"Asia/Atlantis" is not a time zone.'],
  ["08:30", '"08:30" is in the future: it is now 2027-01-05 08:00:00 UTC.'],
  ["2027-01-06", '"2027-01-06" is in the future'],
])("%j is refused with the reason", (text, reason) => {
  expect(() => read(text)).toThrow(reason);
});

test("a time that has passed on the user's clock but not in the page's zone is not taken for yesterday", () => {
  expect(() => read("16:50", { localZone: "Asia/Tokyo" })).toThrow(
    '"16:50" is in the future: it is now 2027-01-05 08:00:00 UTC.',
  );
  expect(read("16:50", { localZone: "Asia/Tokyo", zone: "Asia/Tokyo" })).toBe(
    "2027-01-05T07:50:00.000Z",
  );
});

test("a time without a date is on the day that is shown, and can include its whole second", () => {
  const context = { dayMs: Date.parse("2027-01-02T10:00Z"), roundsUp: true };
  expect(read("23:50:07", context)).toBe("2027-01-02T23:50:07.999Z");
  expect(read("23:50:07.000", context)).toBe("2027-01-02T23:50:07.000Z");
});
