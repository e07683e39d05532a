/** The samples of `broker-calls`, and their table on the performance page. */

import { UNDER_MINIFLARE, WITHOUT_LINGER } from "../../harness/sample.ts";
import { APACHE, MILLISECONDS, MINIFLARE, type PageTable, SELF_HOSTED } from "../page-table.ts";

export const REGISTRATION = "A broker registers";
export const FETCH = "A new topic reaches a waiting broker";
export const FAN_OUT =
  "A new topic reaches the last of 30 waiting brokers, with 100,000 partitions";
const METRICS = [REGISTRATION, FETCH, FAN_OUT];

/** The row in which Quorate uses Kafka's protocol too. Apache has the same samples in both rows. */
export const inKafkaProtocol = (metric: string): string => `${metric}, in Kafka's protocol`;

export const BROKER_CALLS_TABLE: PageTable = {
  case: "broker-calls",
  heading: "Latency of a broker's calls",
  columns: [
    SELF_HOSTED,
    MINIFLARE,
    APACHE,
    { side: WITHOUT_LINGER, title: "Apache without its linger" },
  ],
  rows: [
    ...METRICS.map((label) => ({ label, unit: MILLISECONDS })),
    ...METRICS.map((metric) => ({
      label: inKafkaProtocol(metric),
      unit: MILLISECONDS,
      without: UNDER_MINIFLARE,
    })),
  ],
};
