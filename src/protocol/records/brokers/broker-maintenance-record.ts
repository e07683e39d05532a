/** Sets or ends the maintenance of a broker. An extension record (see `extension-record.ts`). */

import { type Decoded, int32, schema, string } from "../../schema/schema.ts";

export const brokerMaintenanceRecord = schema("BrokerMaintenanceRecord", "0", "0+", {
  brokerId: int32("0+"),
  /** "draining", "drained", "recovering", "returning" or "ended". */
  state: string("0+"),
  holder: string("0+"),
});

export type BrokerMaintenanceRecord = Decoded<typeof brokerMaintenanceRecord>;
