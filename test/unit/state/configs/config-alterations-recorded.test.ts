/** Config changes have the responses and the records of a controller of the newest Kafka. */

import { expect, it } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { ConfigOperation } from "../../../../src/state/configs/config-resources.ts";
import { effectiveTopicConfigs } from "../../../../src/state/configs/effective-config.ts";
import type { MetadataView } from "../../../../src/state/model/metadata-view.ts";
import type { Alteration, ConfigCluster, Effective } from "../../../kafka/recording/configs.ts";
import { kafkaScenarios } from "../../../support/kafka-fixtures.ts";
import { decideAlterConfigs, decideIncrementalAlterConfigs } from "../decisions.ts";
import type { StateUnderTest } from "../records.ts";
import { recordedCluster } from "./recorded-cluster.ts";

interface Step {
  readonly request: Alteration | Effective;
  readonly result: unknown;
}

interface ValuesOfConfig {
  readonly type: number;
  readonly config: string;
  readonly results: readonly (readonly [value: string, code: number, message: string | null])[];
}

const cases = kafkaScenarios<ConfigCluster, Step>("config-alterations");
const values = kafkaScenarios<ConfigCluster, ValuesOfConfig>("config-values")[0]!;

/** Without a state, the change is only decided. */
function alter(view: MetadataView, op: Alteration, state?: StateUnderTest) {
  const configs = op.configs.map(([name, configOperation, value]) => ({
    name,
    configOperation,
    value,
  }));
  const resources = [{ resourceType: op.type, resourceName: op.name, configs }];
  const context = { permissions: { authorize: () => true }, forwarded: op.forwarded };
  const request = { resources, validateOnly: false };
  const { records, response } =
    op.kind === "inc"
      ? decideIncrementalAlterConfigs(request, view, context)
      : decideAlterConfigs(request, view, context);
  if (records.length > 0) state?.apply(...records);
  const [answer] = response.responses ?? [];
  return {
    code: answer?.errorCode,
    message: answer?.errorMessage,
    records: records.map((each) => {
      if (each.type === "clearElr") return ["ClearElrRecord", each.data.topicName];
      if (each.type !== "config") throw new Error(`unexpected ${each.type}`);
      const { resourceType, resourceName, name, value } = each.data;
      return [resourceType, resourceName, name, value];
    }),
  };
}

const { SET, DELETE, SUBTRACT } = ConfigOperation;

/** Why Apache's controllers refuse an incremental change since KAFKA-21785, or null. */
function newerRefusal({ kind, configs }: Alteration): string | null {
  for (const [name, operation, value] of kind === "inc" ? configs : []) {
    if (operation < SET || operation > SUBTRACT) return `Unknown operation type ${operation}`;
    if (operation !== DELETE && value === null) return `Null value not supported for : ${name}`;
  }
  return null;
}

/** What a request means to Kafka 4.4: the last change of a config wins, and SET of null deletes. */
function asUnderstood(op: Alteration): Alteration {
  const last = new Map(op.configs.map((config) => [config[0], config]));
  const configs = [...last.values()].map(
    ([name, operation, value]) =>
      [name, operation === SET && value === null ? DELETE : operation, value] as const,
  );
  return { ...op, configs };
}

/**
 * AlterConfigs deletes omitted configs in the order of a hash table that depends on the table's
 * history.
 */
function comparable(result: unknown, op: Alteration | Effective): unknown {
  if (op.kind !== "legacy") return result;
  const { records, ...rest } = result as { records: (readonly unknown[])[] };
  const deleted = records.filter((each) => each[3] === null).map(String);
  return { ...rest, kept: records.filter((each) => each[3] !== null), deleted: deleted.sort() };
}

it.each(cases.map((recorded, i) => [i + 1, recorded] as const))(
  "config changes have the results and records of a Kafka controller: case %d",
  (_, { begin, steps }) => {
    const { state, view } = recordedCluster(begin);
    for (const step of steps) {
      const { result: recorded } = step;
      let { request } = step;
      const message = request.kind === "effective" ? null : newerRefusal(request);
      if (request.kind !== "effective" && message !== null) {
        const code = ErrorCode.INVALID_REQUEST;
        expect(alter(view(), request)).toEqual({ code, message, records: [] });
        // Later steps depend on what Kafka has stored, so we make the same change in a valid way.
        request = asUnderstood(request);
        if (newerRefusal(request) !== null) {
          expect(recorded).toMatchObject({ records: [] });
          continue;
        }
      }
      const result =
        request.kind === "effective"
          ? {
              effective: effectiveTopicConfigs(view(), new Map())
                .filter(({ configSource }) => configSource !== 5)
                .map(({ name, value, configSource }) => [name, value, configSource]),
            }
          : alter(view(), request, state);
      expect([request, comparable(result, request)]).toEqual([
        request,
        comparable(recorded, request),
      ]);
    }
  },
);

it.each(values.steps)(
  "$config accepts and refuses the same values as in Kafka",
  ({ type, config, results }) => {
    const view = recordedCluster(values.begin).view();
    const ours = results.map(([value]) => {
      const configs = [[config, 0, value] as const];
      const { code, message } = alter(view, {
        kind: "inc",
        type,
        name: "t",
        forwarded: false,
        configs,
      });
      return [value, code, message];
    });
    expect(ours).toEqual(results);
  },
);
