/** The generated pages of the documentation are current and complete. */

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { ignoredProperties } from "../../src/controller/config/properties/ignored-properties.ts";
import { nodeConfig } from "../../src/controller/config/properties/node-config.ts";
import { COMMON_PROPERTIES } from "../../src/controller/config/properties/typed-property.ts";
import { CONTROLLER_DEFAULTS } from "../../src/state/configs/broker-config.ts";
import { parseProperties } from "../../src/state/java/java-properties.ts";
import { referencePages } from "../../tools/reference/reference-pages.ts";
import { CONTROLLER_FAMILIES } from "../../workers/gateway/metrics/controller-families.ts";

const PAGES = referencePages();

const textOf = (path: string): string =>
  readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");

test.each(Object.keys(PAGES))("docs/%s is current; otherwise run `npm run generate`", (name) => {
  expect(textOf(`docs/${name}`)).toBe(PAGES[name]);
});

test("the reference has every metric of a controller", () => {
  const names = CONTROLLER_FAMILIES.map(({ name }) => name);
  expect(
    names.filter((name) => !PAGES["reference/metrics.md"]!.includes(`### \`${name}\``)),
  ).toEqual([]);
});

test("the reference has every property of Kafka that has an effect, except those of groups", () => {
  const ofKafka = parseProperties(textOf("test/fixtures/kafka-newest/property-types.txt"));
  const node = nodeConfig(
    parseProperties(`
      process.roles=controller
      node.id=1
      controller.quorum.voters=1@a:9093
      controller.listener.names=SASL_SSL
      listeners=SASL_SSL://:9093`),
  );
  const { withoutEffect } = ignoredProperties(ofKafka, node);
  const documented = PAGES["reference/properties.md"] + textOf("docs/reference/configuration.md");
  const missing = [...ofKafka.keys()].filter(
    (name) =>
      !withoutEffect.includes(name) &&
      !name.startsWith("group.") &&
      !documented.includes(`\`${name}\``),
  );
  expect(missing).toEqual([]);
});

test("DescribeConfigs reports the defaults of the reference", () => {
  const described = Object.entries(COMMON_PROPERTIES).filter(([name]) =>
    CONTROLLER_DEFAULTS.has(name),
  );
  expect(described.map(([name]) => [name, CONTROLLER_DEFAULTS.get(name) ?? ""])).toEqual(
    described.map(([name, { byDefault }]) => [name, String(byDefault ?? "")]),
  );
});
