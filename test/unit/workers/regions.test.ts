/** The regions of controllers for which the user has named none. */

import { expect, test } from "vitest";
import { initialRegions, spareRegion } from "../../../workers/bindings/regions.ts";

const varsOf = (locations: string | undefined) =>
  locations === undefined ? {} : { CONTROLLER_LOCATIONS: locations };
const listOf = (text: string) => (text === "" ? [] : text.split(","));

test.each([
  ["enam,wnam,weur", null, 5, "enam,wnam,weur,enam,wnam"],
  ["enam,enam,enam", null, 3, "enam,enam,enam"],
  ["enam", null, 3, "enam,wnam,weur"],
  [undefined, null, 3, "weur,eeur,enam"],
  [undefined, null, 1, ""],
  ["", null, 3, ""],
  ["enam,wnam,weur", "eu", 5, "weur,eeur,weur,eeur,weur"],
  ["weur,eeur,enam", "fedramp", 3, "enam,wnam,enam"],
] as const)(
  "with the locations %j and the jurisdiction %s, %i controllers go to %j",
  (locations, jurisdiction, size, expected) => {
    expect(initialRegions(varsOf(locations), { jurisdiction }, size).join()).toBe(expected);
  },
);

test.each([
  ["wnam", undefined, null, 3, "wnam,enam,weur"],
  ["apac-ne", undefined, null, 5, "apac-ne,apac-se,oc,apac-ne,apac-se"],
  ["oc", undefined, null, 1, "oc"],
  ["wnam", undefined, "us", 3, "wnam,enam,wnam"],
  ["wnam", undefined, "eu", 3, "weur,eeur,weur"],
  ["wnam", "weur,eeur,enam", null, 3, "weur,eeur,enam"],
  ["wnam", "weur,eeur,enam", "us", 3, "enam,wnam,enam"],
  ["wnam", "", null, 3, ""],
] as const)(
  "created from %s with the locations %j and the jurisdiction %s, %i controllers go to %j",
  (origin, locations, jurisdiction, size, expected) => {
    expect(initialRegions(varsOf(locations), { jurisdiction, origin }, size).join()).toBe(expected);
  },
);

test.each([
  // The deployment's regions, the cluster's jurisdiction and regions, and those of its voters.
  ["weur,eeur,enam", null, "weur", "weur,eeur", "enam"],
  ["weur,eeur,apac", null, "weur", "weur,eeur", "apac"],
  ["weur,eeur,enam", null, "oc", "oc", "apac-se"],
  ["weur,eeur,enam", null, "weur,eeur,enam", "weur,enam", "eeur"],
  ["weur,eeur,enam", null, "weur,eeur,enam", "weur,eeur,enam,weur", "eeur"],
  ["weur,eeur,enam", null, "", "none", "eeur"],
  ["weur,eeur,enam", "eu", "", "none,none,none", "eeur"],
  ["weur,eeur,enam", "eu", "weur", "weur,eeur", "weur"],
  ["", null, "", "none", undefined],
  [undefined, null, "enam", "enam", "wnam"],
  [undefined, null, "enam", "enam,wnam", "weur"],
  [undefined, null, "", "none", "eeur"],
] as const)(
  "with %j, %s, %j and voters in %s, another voter goes to %s",
  (locations, jurisdiction, own, voters, expected) => {
    const taken = listOf(voters).map((region) => (region === "none" ? null : region));
    const cluster = { jurisdiction, regions: listOf(own) };
    expect(spareRegion(varsOf(locations), cluster, taken)).toBe(expected);
  },
);
