/** What users observe on the HTTP path. docs/internals/testing.md states each rule. */
export const HTTP_CHECKS = [
  "acknowledged-messages-stay",
  "leader-awaits-isr",
  "refusal-is-true",
  "refusal-is-final",
  "applied-once",
  "shutdown-is-final",
  "cache-equals-image",
  "session-ends-with-cause",
  "recovers",
  "first-region-leads",
  "handover-is-unnoticed",
  "crash-is-fenced",
  "report-spares-successor",
  "waiting-lowers-rate",
  "session-survives-outage",
] as const;

export type CheckName = (typeof HTTP_CHECKS)[number] | "no-unexpected-exception";
