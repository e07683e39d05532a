/** The row of a registered broker. */

import {
  array,
  bool,
  int16,
  int32,
  int64,
  schema,
  string,
  uint16,
  uuid,
} from "../../../protocol/schema/schema.ts";
import {
  type BrokerMaintenance,
  type BrokerState,
  MAINTENANCE_STATES,
} from "../../model/metadata-view.ts";
import { rowFormat } from "./row-format.ts";

/** Shared with the row of a controller. */
export const ENDPOINT_FIELDS = {
  name: string("0+"),
  host: string("0+"),
  port: uint16("0+"),
  securityProtocol: int16("0+"),
} as const;

export const FEATURE_RANGE_FIELDS = {
  name: string("0+"),
  minVersion: int16("0+"),
  maxVersion: int16("0+"),
} as const;

const brokerRowSchema = schema("BrokerRow", "0", "0+", {
  brokerId: int32("0+"),
  epoch: int64("0+"),
  incarnationId: uuid("0+"),
  endpoints: array("0+", ENDPOINT_FIELDS),
  features: array("0+", FEATURE_RANGE_FIELDS),
  rack: string("0+", { nullable: "0+" }),
  fenced: bool("0+"),
  inControlledShutdown: bool("0+"),
  logDirs: array("0+", "uuid"),
  cordonedLogDirs: array("0+", "uuid", { nullable: "0+" }),
  registrationOffset: int64("0+"),
  failedLogDirs: array("0+", "uuid", { tag: 0 }),
  maintenanceState: string("0+", { tag: 1 }),
  maintenanceHolder: string("0+", { tag: 2 }),
});

export const brokerRow = rowFormat(
  brokerRowSchema,
  ({ maintenance, ...broker }: BrokerState) => ({
    ...broker,
    epoch: BigInt(broker.epoch),
    registrationOffset: BigInt(broker.registrationOffset),
    maintenanceState: maintenance?.state ?? "",
    maintenanceHolder: maintenance?.holder ?? "",
  }),
  ({ maintenanceState, maintenanceHolder, ...body }): BrokerState => ({
    ...body,
    epoch: Number(body.epoch),
    registrationOffset: Number(body.registrationOffset),
    ...(maintenanceState !== "" && {
      maintenance: maintenanceOf(maintenanceState, maintenanceHolder),
    }),
  }),
);

/** The maintenance in a row or record; undefined if it has ended. */
export function maintenanceOf(stateName: string, holder: string): BrokerMaintenance | undefined {
  const state = MAINTENANCE_STATES.find((known) => known === stateName);
  return state && { state, holder };
}
