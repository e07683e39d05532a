/** The two requests in which MirrorMaker 2 repeats the configs and ACLs of all its topics. */

import { AclOperation, PatternType } from "../../src/protocol/acl-vocabulary.ts";
import { TOPIC_CONFIGS } from "../../src/state/configs/topic-config.ts";
import { acl } from "../unit/state/acls/acls.ts";

/** The sizes that docs/reference/kafka-differences.md promises. */
export const MIRRORED = { topics: 20_000, acls: 60_000 };

const TOPIC = 2;
const SET = 0;
const DELETE = 1;
const NOT_MIRRORED = /throttled|^min\.insync|^unclean|^message\.timestamp\.type/;

/** MirrorMaker deletes each config that the source has not set, and sends its default too. */
const DEFAULTS = TOPIC_CONFIGS.filter(({ name }) => !NOT_MIRRORED.test(name))
  .slice(0, 27)
  .map((config) => ({ name: config.name, configOperation: DELETE, value: config.default ?? null }));

/** An IncrementalAlterConfigs request. `sourceOf` returns the configs of a source topic. */
export function mirroredConfigs(
  topics: readonly string[],
  sourceOf: (topic: string) => Readonly<Record<string, string>> | null = () => null,
) {
  function configsOf(topic: string) {
    const source = sourceOf(topic);
    if (source === null) return DEFAULTS;
    return DEFAULTS.map((config) => {
      const value = source[config.name];
      return value === undefined ? config : { name: config.name, configOperation: SET, value };
    });
  }
  const resources = topics.map((resourceName) => ({
    resourceType: TOPIC,
    resourceName,
    configs: configsOf(resourceName),
  }));
  return { resources };
}

/** The entries of a CreateAcls request: three readers for each topic. */
export function mirroredAcls(topics: readonly string[]) {
  return topics.flatMap((resourceName) =>
    [0, 1, 2].map((index) =>
      acl({
        resourceName,
        resourcePatternType: PatternType.LITERAL,
        principal: `User:reader-${index}`,
        operation: AclOperation.READ,
      }),
    ),
  );
}
