/** The samples of `broker-calls`, and their table on the performance page. */

import { WITHOUT_LINGER } from "../../harness/sample.ts";
import { APACHE, MILLISECONDS, MINIFLARE, type PageTable, SELF_HOSTED } from "../page-table.ts";

export const REGISTRATION = "A broker registers";
export const FETCH = "A new topic reaches a waiting broker";

export const BROKER_CALLS_TABLE: PageTable = {
  case: "broker-calls",
  heading: "Latency of a broker's calls",
  columns: [
    SELF_HOSTED,
    MINIFLARE,
    APACHE,
    { side: WITHOUT_LINGER, title: "Apache without its linger" },
  ],
  rows: [REGISTRATION, FETCH].map((label) => ({ label, unit: MILLISECONDS })),
};
