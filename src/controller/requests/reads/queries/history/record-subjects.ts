/**
 * Maps each type of record to the subjects that it can change, so that a diff knows what to
 * compare. Keep this in step with `src/state/metadata-writer.ts`.
 */

import { isPause, PAUSE, type Pause } from "../../../../../base/steps.ts";
import type { MetadataRecord, RecordName } from "../../../../../protocol/metadata-record.ts";
import {
  ConfigResource,
  type ConfigResourceType,
  type MetadataView,
  type TopicState,
} from "../../../../../state/model/metadata-view.ts";
import { pageOf } from "../../../../../state/table/rows/partition-page.ts";
import { RowKeys } from "../../../../../state/table/rows/row-key.ts";
import { listedToken } from "../read-image.ts";
import { credentialFacts } from "../read-lists.ts";
import {
  brokerSubject,
  configSubject,
  pageSubject,
  rowSubject,
  type Subject,
  topicSubject,
} from "./subjects.ts";

/** `before` is the state before the batch of the record. */
export function subjectsOf(
  { type, data }: MetadataRecord,
  before: MetadataView,
): Iterable<Subject | Pause> {
  return SUBJECTS[type](data as never, before);
}

type Subjects = {
  readonly [N in RecordName]: (
    data: Extract<MetadataRecord, { type: N }>["data"],
    before: MetadataView,
  ) => Iterable<Subject | Pause>;
};

const none = () => [];
const broker = ({ brokerId }: { readonly brokerId: number }) => [brokerSubject(brokerId)];

const controller = ({ controllerId }: { readonly controllerId: number }) => [
  rowSubject(
    "controller",
    RowKeys.controller(controllerId),
    (view) => view.controllers().find((one) => one.controllerId === controllerId),
    (state) => ({ controller: state }),
  ),
];

const acl = ({ id }: { readonly id: string }) => [
  rowSubject(
    "acl",
    RowKeys.acl(id),
    (view) => view.acl(id),
    (state) => ({ acl: state }),
  ),
];

const credential = ({ name, mechanism }: { readonly name: string; readonly mechanism: number }) => [
  rowSubject(
    "scram-credential",
    RowKeys.scramCredential(name, mechanism),
    (view) => view.scramCredential(name, mechanism),
    (state) => ({ credential: credentialFacts(state) }),
  ),
];

const delegationToken = ({ tokenId }: { readonly tokenId: string }) => [
  rowSubject(
    "delegation-token",
    RowKeys.delegationToken(tokenId),
    (view) => {
      const token = view.delegationToken(tokenId);
      return token && listedToken(token);
    },
    (token) => ({ token }),
  ),
];

/** The type requires an entry for every record type, so a new type cannot be forgotten. */
const SUBJECTS: Subjects = {
  topic: ({ name }) => [topicSubject(name)],
  *partition({ topicId, partitionId }, before) {
    const grown = before.topicById(topicId);
    // A new partition also changes the partition count, which is stored in both of these rows.
    if (grown !== null) yield* [topicSubject(grown.name), pageSubject(topicId, 0)];
    yield pageSubject(topicId, pageOf(partitionId));
  },
  partitionChange: ({ topicId, partitionId }) => [pageSubject(topicId, pageOf(partitionId))],
  *removeTopic({ topicId }, before) {
    const topic = before.topicById(topicId);
    if (topic === null) return;
    yield topicSubject(topic.name);
    yield* pagesOf(topic);
    for (const name of before.configs(ConfigResource.TOPIC, topic.name).keys()) {
      yield configSubject(ConfigResource.TOPIC, topic.name, name);
    }
  },
  clearElr: ({ topicName }, before) =>
    topicName === "" ? pagesWithElr(before) : pagesOf(before.topicByName(topicName)),
  config: ({ resourceType, resourceName, name }) => [
    configSubject(resourceType as ConfigResourceType, resourceName, name),
  ],
  registerBroker: broker,
  unregisterBroker: broker,
  brokerRegistrationChange: broker,
  brokerMaintenance: broker,
  fenceBroker: ({ id }) => [brokerSubject(id)],
  unfenceBroker: ({ id }) => [brokerSubject(id)],
  registerController: controller,
  unregisterController: controller,
  featureLevel: ({ name }) => [
    rowSubject(
      "feature",
      RowKeys.feature(name),
      (view) => view.features().get(name),
      (level) => ({ name, level }),
    ),
  ],
  producerIds: () => [
    rowSubject(
      "producer-ids",
      RowKeys.producerIds,
      (view) => String(view.nextProducerId()),
      (nextProducerId) => ({ nextProducerId }),
    ),
  ],
  clientQuota: ({ entity, key }) => [
    rowSubject(
      "quota",
      RowKeys.clientQuota(entity, key),
      (view) => view.clientQuotasOf(entity).get(key),
      (value) => ({ quota: { entity, key, value } }),
    ),
  ],
  accessControlEntry: acl,
  removeAccessControlEntry: acl,
  userScramCredential: credential,
  removeUserScramCredential: credential,
  delegationToken,
  removeDelegationToken: delegationToken,
  noOp: none,
  zkMigrationState: none,
  beginTransaction: none,
  endTransaction: none,
  abortTransaction: none,
  accessToken: none,
  removeAccessToken: none,
  operation: none,
  operationTargets: none,
  topicPolicy: none,
  removeTopicPolicy: none,
  topicExemption: none,
  logGap: none,
  keptProperties: none,
  rememberedAnswer: none,
  forgetAnswers: none,
};

function* pagesOf(topic: TopicState | null): Iterable<Subject> {
  if (topic === null) return;
  const lastPage = pageOf(topic.partitionCount - 1);
  for (let page = 0; page <= lastPage; page++) yield pageSubject(topic.topicId, page);
}

function* pagesWithElr(view: MetadataView): Iterable<Subject | Pause> {
  for (const at of view.searchMarked("elr")) {
    yield isPause(at) ? PAUSE : pageSubject(at.topicId, pageOf(at.partitionIndex));
  }
}
