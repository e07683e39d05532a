/** The tables of the performance page. */

import { APPLICATIONS_TABLE } from "../applications/results.ts";
import { BROKER_CALLS_TABLE } from "../broker-calls/results.ts";
import { ADMIN_CLIENT_TABLE } from "../case/admin-client.ts";
import { MOST_PARTITIONS_TABLE } from "../case/most-partitions.ts";
import { NETWORK_TABLE } from "../network/results.ts";
import type { PageTable } from "../page-table.ts";
import { REGIONS_TABLE } from "../regions/results.ts";
import { WRITER_WAIT_TABLE } from "../watch/results.ts";

export const PAGE_TABLES: readonly PageTable[] = [
  BROKER_CALLS_TABLE,
  REGIONS_TABLE,
  APPLICATIONS_TABLE,
  ADMIN_CLIENT_TABLE,
  NETWORK_TABLE,
  MOST_PARTITIONS_TABLE,
  WRITER_WAIT_TABLE,
];
