/** The samples of `writer-wait`, and their table on the performance page. */

import { MINIFLARE, type PageTable, SECONDS, SELF_HOSTED } from "../page-table.ts";

export const CRASHES = [
  { label: "An HTTP broker crashes, without a supervisor", isReported: false, restarts: false },
  {
    label: "An HTTP broker crashes, and its supervisor reports it",
    isReported: true,
    restarts: false,
  },
  { label: "The same, and the supervisor restarts it at once", isReported: true, restarts: true },
];

export const WRITER_WAIT_TABLE: PageTable = {
  case: "writer-wait",
  heading: "Longest writer wait",
  columns: [SELF_HOSTED, MINIFLARE],
  rows: CRASHES.map(({ label }) => ({ label, unit: SECONDS })),
};
