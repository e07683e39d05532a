/** Listeners, and the endpoints that a controller advertises. */

import type { Row } from "./row.ts";

export const LISTENER_ROWS: readonly Row[] = [
  { title: "one PLAINTEXT listener", configure: () => ({}) },
];
