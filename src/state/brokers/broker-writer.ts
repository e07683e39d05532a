/** Applies the records of brokers and controllers. */

import { assert, present } from "../../base/assert.ts";
import { type Uuid, uuidToBytes } from "../../base/uuid.ts";
import type {
  BrokerMaintenanceRecord,
  BrokerRegistrationChangeRecord,
  RegisterBrokerRecord,
  RegisterControllerRecord,
} from "../../protocol/records/brokers.ts";
import type { BrokerState, FeatureRange } from "../model/metadata-view.ts";
import type { RowEdits } from "../table/row-edits.ts";
import { brokerRow, maintenanceOf } from "../table/rows/broker-row.ts";
import { controllerRow } from "../table/rows/controller-row.ts";
import { RowKeys } from "../table/rows/row-key.ts";

/** BrokerRegistrationChangeRecord.Fenced */
export const FENCE = 1;
export const UNFENCE = -1;
/** BrokerRegistrationChangeRecord.InControlledShutdown */
export const IN_CONTROLLED_SHUTDOWN = 1;

export function registerBroker(
  edits: RowEdits,
  record: RegisterBrokerRecord,
  registrationOffset: number,
): void {
  const key = RowKeys.broker(record.brokerId);
  edits.set(key, brokerRow, {
    brokerId: record.brokerId,
    epoch: Number(record.brokerEpoch),
    incarnationId: record.incarnationId,
    endpoints: record.endPoints,
    features: featureRanges(record.features),
    rack: record.rack,
    fenced: record.fenced,
    inControlledShutdown: record.inControlledShutdown,
    logDirs: sortedUuids(record.logDirs),
    failedLogDirs: [],
    cordonedLogDirs: record.cordonedLogDirs,
    registrationOffset,
    maintenance: edits.get(key, brokerRow)?.maintenance,
  });
}

export function unregisterBroker(edits: RowEdits, brokerId: number, epoch: bigint): void {
  registeredBroker(edits, brokerId, epoch);
  edits.set(RowKeys.broker(brokerId), brokerRow, null);
}

/** Empty or null fields of the record leave the broker unchanged. */
export function changeBroker(edits: RowEdits, record: BrokerRegistrationChangeRecord): void {
  const broker = registeredBroker(edits, record.brokerId, record.brokerEpoch);
  const logDirs = record.logDirs.length === 0 ? broker.logDirs : record.logDirs;
  const failed = new Set([...broker.logDirs, ...broker.failedLogDirs]);
  for (const dir of logDirs) failed.delete(dir);
  edits.set(RowKeys.broker(record.brokerId), brokerRow, {
    ...broker,
    fenced: record.fenced === 0 ? broker.fenced : record.fenced === FENCE,
    inControlledShutdown:
      broker.inControlledShutdown || record.inControlledShutdown === IN_CONTROLLED_SHUTDOWN,
    logDirs: sortedUuids(logDirs),
    failedLogDirs: sortedUuids([...failed]),
    cordonedLogDirs: record.cordonedLogDirs ?? broker.cordonedLogDirs,
  });
}

/** FenceBrokerRecord and UnfenceBrokerRecord, which only the logs of old releases contain. */
export function setFenced(edits: RowEdits, id: number, epoch: bigint, fenced: boolean): void {
  const broker = registeredBroker(edits, id, epoch);
  edits.set(RowKeys.broker(id), brokerRow, { ...broker, fenced });
}

export function setMaintenance(
  edits: RowEdits,
  { brokerId, state, holder }: BrokerMaintenanceRecord,
): void {
  const key = RowKeys.broker(brokerId);
  const broker = present(edits.get(key, brokerRow), `Cannot change broker ${brokerId}: unknown`);
  edits.set(key, brokerRow, { ...broker, maintenance: maintenanceOf(state, holder) });
}

export function registerController(edits: RowEdits, record: RegisterControllerRecord): void {
  edits.set(RowKeys.controller(record.controllerId), controllerRow, {
    controllerId: record.controllerId,
    incarnationId: record.incarnationId,
    endpoints: record.endPoints,
    features: featureRanges(record.features),
  });
}

export function unregisterController(edits: RowEdits, controllerId: number): void {
  const key = RowKeys.controller(controllerId);
  const known = edits.get(key, controllerRow) !== null;
  assert(known, `Cannot unregister controller ${controllerId}: unknown`);
  edits.set(key, controllerRow, null);
}

function registeredBroker(edits: RowEdits, brokerId: number, epoch: bigint): BrokerState {
  const broker = present(
    edits.get(RowKeys.broker(brokerId), brokerRow),
    `Cannot change broker ${brokerId}: unknown`,
  );
  assert(
    BigInt(broker.epoch) === epoch,
    `Cannot change broker ${brokerId} of epoch ${epoch}: its epoch is ${broker.epoch}`,
  );
  return broker;
}

/** Converts a record's features, which come in hash table order, and sorts them by name. */
export function featureRanges(
  features: readonly {
    readonly name: string;
    readonly minSupportedVersion: number;
    readonly maxSupportedVersion: number;
  }[],
): FeatureRange[] {
  return features
    .map(({ name, minSupportedVersion, maxSupportedVersion }) => ({
      name,
      minVersion: minSupportedVersion,
      maxVersion: maxSupportedVersion,
    }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** Kafka's order of UUIDs: two signed 64-bit integers. */
function sortedUuids(uuids: readonly Uuid[]): Uuid[] {
  const keyed = uuids.map((uuid) => ({ uuid, key: sortKey(uuid) }));
  return keyed.sort((a, b) => Number(a.key - b.key)).map(({ uuid }) => uuid);
}

function sortKey(uuid: Uuid): bigint {
  const bytes = new Uint8Array(16);
  uuidToBytes(uuid, bytes);
  const view = new DataView(bytes.buffer);
  return (view.getBigInt64(0) << 64n) + view.getBigInt64(8);
}
