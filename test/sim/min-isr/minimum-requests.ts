/** Finds what a client's request says about the min.insync.replicas of topics. */

import { MIN_ISR } from "../world/logged-minimums.ts";
import type { MinimumRequest } from "../world/observation.ts";

const TOPIC = 2;
const DELETE = 1;

interface ConfigsRequest {
  readonly validateOnly?: boolean;
  readonly resources: readonly {
    readonly resourceType: number;
    readonly resourceName: string;
    readonly configs: readonly {
      readonly name: string;
      readonly value: string | null;
      readonly configOperation?: number;
    }[];
  }[];
}

export function minimumRequestsOf(api: string, body: object): MinimumRequest[] {
  if (api !== "alterConfigs" && api !== "incrementalAlterConfigs") return [];
  const { resources, validateOnly } = body as ConfigsRequest;
  const isIncremental = api === "incrementalAlterConfigs";
  return resources.flatMap(({ resourceType, resourceName: topic, configs }) => {
    const named = configs.find(({ name }) => name === MIN_ISR);
    if (validateOnly || resourceType !== TOPIC || (isIncremental && named === undefined)) return [];
    // AlterConfigs deletes the configs that it does not name.
    const isDeleted = named === undefined || named.configOperation === DELETE;
    const value = isDeleted ? null : Number(named.value);
    return { topic, value, isAlone: isIncremental && configs.length === 1 };
  });
}
