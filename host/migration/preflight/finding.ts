// The result of a check before a controller is replaced.

export interface Finding {
  /**
   * False for a note: the controller would start and reach its quorum, or the check cannot tell.
   */
  readonly isBlocker: boolean;
  /** Whole sentences. */
  readonly text: string;
}

export function blocker(text: string): Finding {
  return { isBlocker: true, text };
}

export function note(text: string): Finding {
  return { isBlocker: false, text };
}

/** The texts without repetitions. */
export function textsOf(findings: readonly Finding[]): Record<"blockers" | "notes", string[]> {
  const select = (isBlocker: boolean): string[] => [
    ...new Set(findings.filter((one) => one.isBlocker === isBlocker).map(({ text }) => text)),
  ];
  return { blockers: select(true), notes: select(false) };
}
