/** The region that is nearest to a request. */

import { expect, onTestFinished, test, vi } from "vitest";
import { DEV_GLOBAL } from "../../../workers/bindings/host.ts";
import { requestRegion } from "../../../workers/gateway/http/request-region.ts";

function regionOf(cf: object | undefined): string | undefined {
  return requestRegion(Object.assign(new Request("https://quorate.test"), { cf }));
}

test.each([
  ["San Francisco", "wnam", "NA", "37.77", "-122.42"],
  ["Chicago", "enam", "NA", "41.88", "-87.63"],
  ["São Paulo", "enam", "SA", "-23.55", "-46.63"],
  ["Frankfurt", "weur", "EU", "50.11", "8.68"],
  ["Warsaw", "eeur", "EU", "52.23", "21.01"],
  ["Johannesburg", "weur", "AF", "-26.20", "28.05"],
  ["Dubai", "eeur", "AS", "25.20", "55.27"],
  ["Delhi", "apac-se", "AS", "28.61", "77.21"],
  ["Jakarta", "apac-se", "AS", "-6.21", "106.85"],
  ["Seoul", "apac-ne", "AS", "37.57", "126.98"],
  ["Auckland", "oc", "OC", "-36.85", "174.76"],
])("a request from %s is nearest to %s", (_, region, continent, latitude, longitude) => {
  expect(regionOf({ continent, latitude, longitude })).toBe(region);
});

test("without coordinates, the continent decides", () => {
  const regions = ["NA", "EU", "AS"].map((continent) => regionOf({ continent }));
  expect(regions).toEqual(["enam", "weur", "apac-se"]);
});

test.each([undefined, {}, { country: "T1", continent: "T1" }])("%j has no region", (cf) => {
  expect(regionOf(cf)).toBeUndefined();
});

test("the place that a development server invents has no region", () => {
  vi.stubGlobal(Symbol.for(DEV_GLOBAL), true);
  onTestFinished(() => void vi.unstubAllGlobals());
  expect(regionOf({ continent: "NA" })).toBeUndefined();
});
