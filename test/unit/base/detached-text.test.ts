import { expect, test } from "vitest";
import { detached } from "../../../src/base/detached-text.ts";

test("a detached text equals the part that it was cut from", () => {
  const part = "0123456789abcdefghij".slice(3, 18);
  expect(detached(part)).toBe("3456789abcdefgh");
});
