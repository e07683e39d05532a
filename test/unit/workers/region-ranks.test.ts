/** How a controller on Cloudflare ranks the voters by their regions. */

import { expect, onTestFinished, test, vi } from "vitest";
import { clusterEnv } from "../../../workers/bindings/cluster-env.ts";
import type { Env } from "../../../workers/bindings/env.ts";
import { DEV_GLOBAL } from "../../../workers/bindings/host.ts";
import { regionRanks } from "../../../workers/controller/region-ranks.ts";
import { registered } from "./clusters/records.ts";

function ranks(regions: string[], id: number, ownRegion = (): string => expect.unreachable()) {
  const env = clusterEnv({} as Env, { ...registered("ranks"), controllerIds: [7, 5, 6], regions });
  const found = regionRanks(env, id, ownRegion);
  return found && Object.fromEntries(found);
}

test("the initial voters are ranked in the order of their regions, and equally within one", () => {
  expect(ranks(["weur", "eeur", "enam"], 5)).toEqual({ 7: 0, 5: 1, 6: 2 });
  expect(ranks(["weur", "eeur", "weur"], 5)).toEqual({ 7: 0, 5: 1, 6: 0 });
});

test("an added voter inherits the rank of its region, and comes last in any other", () => {
  const rankIn = (region: string) => ranks(["weur", "eeur", "enam"], 8, () => region)?.[8];
  expect(["weur", "enam", "apac", ""].map(rankIn)).toEqual([0, 2, 3, 3]);
});

test("no voter is preferred without regions, on a local host or under `quorate dev`", () => {
  expect([ranks([], 5), regionRanks({} as Env, 5, () => "")]).toEqual([undefined, undefined]);
  onTestFinished(() => void vi.unstubAllGlobals());
  vi.stubGlobal(Symbol.for(DEV_GLOBAL), true);
  expect(ranks(["weur", "eeur", "enam"], 5)).toBeUndefined();
});
