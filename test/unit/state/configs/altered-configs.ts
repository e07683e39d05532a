/** Requests to alter configs, decided on a small cluster: topic t, broker 11, controller 1. */

import { expect } from "vitest";
import type { RequestOf } from "../../../../src/protocol/apis.ts";
import type { AuthorizedAction } from "../../../../src/state/acls/authorizer.ts";
import { ELR_FEATURE } from "../../../../src/state/features/features.ts";
import { MetadataReader } from "../../../../src/state/table/metadata-reader.ts";
import { addTopic, clusterState, uuid } from "../cluster-state.ts";
import { decideIncrementalAlterConfigs } from "../decisions.ts";
import { record } from "../records.ts";

type Request = RequestOf<"incrementalAlterConfigs">;
export type Resource = Request["resources"][number];

export const [TOPIC, BROKER, LOGGER, METRICS, GROUP] = [2, 4, 8, 16, 32] as const;
export const [SET, DELETE, APPEND, SUBTRACT] = [0, 1, 2, 3] as const;

/** A resource of a request. A config is its name, its value and an operation, SET by default. */
export function resource(
  resourceType: number,
  resourceName: string,
  ...configs: readonly (readonly [string, string | null, number?])[]
): Resource {
  return {
    resourceType,
    resourceName,
    configs: configs.map(([name, value, configOperation = SET]) => ({
      name,
      value,
      configOperation,
    })),
  };
}

interface Setting {
  readonly metadataVersion?: number;
  readonly elr?: boolean;
  readonly topicConfigs?: Readonly<Record<string, string>>;
  /** The epoch of broker 11. */
  readonly brokerConfigs?: Readonly<Record<string, string>>;
}

function viewOf({
  metadataVersion = 33,
  elr = false,
  topicConfigs = {},
  brokerConfigs = {},
}: Setting) {
  const state = clusterState([{ id: 11 }], { metadataVersion });
  if (elr) state.apply(record("featureLevel", { name: ELR_FEATURE, featureLevel: 1 }));
  addTopic(state, { name: "t", topicId: uuid(1), configs: topicConfigs }, { replicas: [11] });
  for (const [name, value] of Object.entries(brokerConfigs)) {
    state.apply(record("config", { resourceType: BROKER, resourceName: "11", name, value }));
  }
  const node = { nodeId: 1, properties: new Map() };
  return new MetadataReader(state.store, state.endOffset - 1, null, node);
}

interface Options extends Setting {
  readonly validateOnly?: boolean;
  readonly forwarded?: boolean;
  readonly allows?: (action: AuthorizedAction) => boolean;
}

/** The records, with those of configs as rows, and the response entries as rows. */
export function decide(resources: readonly Resource[], options: Options = {}) {
  const { validateOnly = false, forwarded = false, allows = () => true } = options;
  const decision = decideIncrementalAlterConfigs(
    { resources: [...resources], validateOnly },
    viewOf(options),
    { permissions: { authorize: allows }, forwarded },
  );
  expect(decision.atomic).toBe(true);
  const records = decision.records.map(({ type, data }) =>
    type === "config"
      ? [data.resourceType, data.resourceName, data.name, data.value]
      : [type, data],
  );
  const results = (decision.response.responses ?? []).map(
    ({ resourceType, resourceName, errorCode, errorMessage }) => [
      resourceType,
      resourceName,
      errorCode,
      errorMessage,
    ],
  );
  return { records, results };
}

/** The error code and the message of the only resource, which is refused. */
export function refusal(requested: Resource, options: Options = {}) {
  const { records, results } = decide([requested], options);
  expect(records).toEqual([]);
  expect(results).toHaveLength(1);
  return results[0]?.slice(2);
}
