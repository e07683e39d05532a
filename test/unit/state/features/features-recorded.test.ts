/** The responses and records of the newest Kafka for changes of feature levels and nodes. */

import { expect, it } from "vitest";
import { APIS, type ApiName } from "../../../../src/protocol/apis.ts";
import { decode, encode } from "../../../../src/protocol/codec.ts";
import {
  decodeRecord,
  encodeRecord,
  type NewRecord,
} from "../../../../src/protocol/metadata-record.ts";
import { decideControllerRegistration } from "../../../../src/state/brokers/decide-controller-registration.ts";
import { decideUnregisterController } from "../../../../src/state/brokers/decide-unregister-controller.ts";
import { bootstrapRecords } from "../../../../src/state/features/format-levels.ts";
import { MetadataVersion } from "../../../../src/state/features/metadata-version.ts";
import type { Decision } from "../../../../src/state/model/decision.ts";
import type { MetadataView } from "../../../../src/state/model/metadata-view.ts";
import { kafkaScenarios } from "../../../support/kafka-fixtures.ts";
import { responseJson } from "../../protocol/recordings.ts";
import { unregisterBroker } from "../brokers/whole-removal.ts";
import { decideUpdateFeatures } from "../decisions.ts";
import { StateUnderTest } from "../records.ts";

/** The recorded controller was the only one, and had min.insync.replicas=2 in its properties. */
const CONTROLLER_ID = 1;

interface Begin {
  readonly levels: Readonly<Record<string, number>>;
}

/** A request for one of the decisions; `records` in hex. */
interface Step {
  readonly api: keyof typeof DECIDERS;
  readonly version: number;
  readonly body: object;
  readonly answer: object | null;
  readonly records: readonly string[];
}

/** Another change of the state. */
interface Change {
  readonly api: "brokerRegistration" | "incrementalAlterConfigs";
  readonly records: readonly string[];
}

const DECIDERS = {
  updateFeatures: (request: never, view: MetadataView, version: number) =>
    decideUpdateFeatures(request, view, {
      version,
      controllerId: CONTROLLER_ID,
      voterIds: [CONTROLLER_ID],
      quorumUpgradeProblem: null,
      minInsyncReplicas: "2",
    }),
  unregisterController: (request: never, view: MetadataView) =>
    decideUnregisterController(request, view, {
      activeId: CONTROLLER_ID,
      voterIds: [CONTROLLER_ID],
    }),
  unregisterBroker: ({ brokerId }: { brokerId: number }, view: MetadataView) =>
    unregisterBroker(view, brokerId),
  controllerRegistration: (request: never, view: MetadataView) =>
    decideControllerRegistration(request, view),
} satisfies Record<
  string,
  (request: never, view: MetadataView, version: number) => Decision<object>
>;

const scenarios = kafkaScenarios<Begin, Step | Change>("features");

function hex(record: NewRecord): string {
  return Buffer.from(encodeRecord(record)).toString("hex");
}

/** The request as decoded from a connection. */
function received(api: ApiName, version: number, body: object): never {
  const { request } = APIS[api];
  return decode(
    request as never,
    version,
    encode(request as never, version, body as never),
  ) as never;
}

/**
 * Replays all recorded steps, and returns the result and the recorded one for each request of one
 * API.
 */
function* replayed(api: Step["api"]) {
  for (const { begin, steps } of scenarios) {
    const state = new StateUnderTest();
    const { "metadata.version": metadataVersion = 0, ...features } = begin.levels;
    state.apply(
      ...bootstrapRecords({ metadataVersion, features: new Map(Object.entries(features)) }),
    );
    for (const step of steps) {
      if (step.api === api) {
        const request = received(api, step.version, step.body);
        const { response, records } = DECIDERS[api](request, state.view(), step.version);
        // The only intended difference: the lowest supported metadata.version.
        const answer = JSON.stringify(step.answer).replace(
          /(Local controller 1 only supports versions) 7-/,
          `$1 ${MetadataVersion.MIN_SUPPORTED}-`,
        );
        yield {
          request: JSON.stringify(step.body),
          actual: {
            response: responseJson(api, step.version, response),
            records: records.map(hex),
          },
          expected: { response: JSON.parse(answer), records: step.records },
        };
      }
      const recorded = step.records.map((text) => decodeRecord(Buffer.from(text, "hex")));
      if (recorded.length > 0) state.apply(...(recorded as readonly NewRecord[]));
    }
  }
}

it.each<[Step["api"], number]>([
  ["updateFeatures", 98],
  ["controllerRegistration", 9],
  ["unregisterController", 6],
  ["unregisterBroker", 14],
])("%s returns and writes what a Kafka controller did, for %i requests", (api, count) => {
  const cases = [...replayed(api)];
  expect(cases).toHaveLength(count);
  for (const { request, actual, expected } of cases) expect(actual, request).toEqual(expected);
});
