/** Removals of brokers in a single step, for clusters with few partitions. */

import { complete } from "../../../../src/base/steps.ts";
import { WorkBudget } from "../../../../src/base/work-budget.ts";
import type { NewRecord } from "../../../../src/protocol/metadata-record.ts";
import { decideUnregisterBroker } from "../../../../src/state/brokers/decide-unregister-broker.ts";
import type { MetadataView } from "../../../../src/state/model/metadata-view.ts";
import {
  REMOVAL_START,
  type Removal,
  removalStep,
} from "../../../../src/state/partitions/broker-removal.ts";

/** The records of a removal that fits into one event. */
export function removalRecords(
  view: MetadataView,
  brokerId: number,
  removal: Removal = { kind: "inactive" },
): readonly NewRecord[] {
  const step = removalStep(view, brokerId, removal, {
    position: REMOVAL_START,
    budget: new WorkBudget(),
  });
  if (step.next !== null) throw new Error("the removal takes several steps");
  return step.records;
}

/** Decides UnregisterBroker in one event. */
export function unregisterBroker(view: MetadataView, brokerId: number) {
  const parts = decideUnregisterBroker({ brokerId }, () => view, { budget: new WorkBudget() });
  return complete(parts);
}
