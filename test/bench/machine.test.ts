import { expect, test } from "vitest";
import { withGeneration } from "./machine.ts";

test("the name of a processor includes its generation, if the system reports one", () => {
  const x86 = "processor\t: 0\ncpu family\t: 26\nmodel\t\t: 2\nmodel name\t: AMD EPYC\n";
  expect(withGeneration("AMD EPYC", x86)).toBe("AMD EPYC, family 26, model 2");
  expect(withGeneration("Neoverse-N1", "processor\t: 0\nCPU part\t: 0xd0c\n")).toBe("Neoverse-N1");
});
