/**
 * Follows every field of every record through the state into a snapshot. The examples are derived
 * from the schemas, so a new field fails here until it is stored, or listed as one that we drop.
 */

import { isDeepStrictEqual } from "node:util";
import { expect, test } from "vitest";
import { AssertionError } from "../../../../src/base/assert.ts";
import { withoutPauses } from "../../../../src/base/steps.ts";
import { EXTENSION_RECORDS } from "../../../../src/protocol/extension-record.ts";
import {
  decodeRecord,
  type NewRecord,
  RECORDS,
  type RecordName,
  recordSchema,
} from "../../../../src/protocol/metadata-record.ts";
import { MetadataVersion } from "../../../../src/state/features/metadata-version.ts";
import { imageRecords } from "../../../../src/state/snapshots/image-records.ts";
import { exampleOf } from "../../../support/formats/recorded-records.ts";
import { uuid } from "../cluster-state.ts";
import { record, StateUnderTest } from "../records.ts";

type ByType<T> = { readonly [N in RecordName]?: T };

const BROKER = { brokerId: 1, brokerEpoch: 1n };
const TOPIC = { topicId: uuid(100) };
const PARTITION = { ...TOPIC, partitionId: 1 };

/** The records that snapshots contain, with the values that make their examples fit together. */
const STORED: ByType<object> = {
  featureLevel: {},
  registerBroker: { ...BROKER, fenced: false },
  brokerMaintenance: { brokerId: 1, state: "draining" },
  registerController: {},
  topic: TOPIC,
  partition: PARTITION,
  config: {},
  clientQuota: { remove: false },
  producerIds: {},
  accessControlEntry: {},
  userScramCredential: {},
  delegationToken: { tokenId: "token" },
  accessToken: { tokenId: "token" },
  operation: {},
  operationTargets: {},
  topicPolicy: {},
  topicExemption: {},
  logGap: {},
  keptProperties: {},
  rememberedAnswer: { expirationTimestamp: 1n },
};

/** What a snapshot contains instead of the fields that we drop on purpose. */
const DROPPED: ByType<object> = {
  registerBroker: { isMigratingZkBroker: false },
  registerController: { zkMigrationReady: false },
  producerIds: { brokerId: -1, brokerEpoch: -1n },
};

/** The other records change or remove something. Some need values to match the stored examples. */
const TARGETS: ByType<object> = {
  brokerRegistrationChange: { ...BROKER, fenced: 1, inControlledShutdown: 1 },
  unregisterBroker: BROKER,
  fenceBroker: { id: 1, epoch: 1n },
  unfenceBroker: { id: 1, epoch: 1n },
  partitionChange: { ...PARTITION, leaderRecoveryState: 1 },
  clearElr: { topicName: "other" },
  removeTopic: TOPIC,
  removeDelegationToken: { tokenId: "token" },
  removeAccessToken: { tokenId: "token" },
};

const TYPES = Object.keys({ ...RECORDS, ...EXTENSION_RECORDS }) as RecordName[];
const STORED_TYPES = Object.keys(STORED) as RecordName[];
/** These records leave nothing in a snapshot. */
const WITHOUT_EFFECT = [
  "beginTransaction",
  "endTransaction",
  "abortTransaction",
  "zkMigrationState",
];
const CHANGE_TYPES = TYPES.filter((type) => !(type in STORED || WITHOUT_EFFECT.includes(type)));

function example(type: RecordName, changes: object = {}): NewRecord {
  const schema = recordSchema(type);
  const data = { ...exampleOf(schema, schema.maxVersion), ...STORED[type], ...TARGETS[type] };
  return record(type, { ...data, ...changes }, schema.maxVersion);
}

/** The records of a snapshot after the stored examples and then `later` have been applied. */
function snapshotAfter(...later: NewRecord[]) {
  const state = new StateUnderTest();
  state.apply(...STORED_TYPES.map((type) => example(type)));
  const level = { name: "metadata.version", featureLevel: MetadataVersion.MAX_SUPPORTED };
  const offset = state.apply(record("featureLevel", level), ...later);
  return Array.from(withoutPauses(imageRecords(state.store, offset, () => 1)), decodeRecord);
}

test.each(STORED_TYPES)("every field of %s comes out of a snapshot as it was written", (type) => {
  const stored = snapshotAfter().findLast((one) => one.type === type);
  expect(stored).toEqual(example(type, DROPPED[type]));
});

test("every field of a record that changes or removes something has an effect", () => {
  const before = [
    example("registerBroker", { inControlledShutdown: false }),
    example("topic", { name: "other", topicId: uuid(101) }),
  ];
  const outcomeOf = (change: NewRecord) => {
    try {
      return snapshotAfter(...before, change);
    } catch (error) {
      if (error instanceof AssertionError) return "refused";
      throw error;
    }
  };
  const ignored = CHANGE_TYPES.flatMap((type) => {
    const whole = snapshotAfter(...before, example(type));
    return Object.keys(example(type).data)
      .filter((field) => isDeepStrictEqual(outcomeOf(example(type, { [field]: undefined })), whole))
      .map((field) => `${type}.${field}`);
  });
  expect(ignored, "fields that replay ignores").toEqual([]);
});
