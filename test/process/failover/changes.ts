/** All requested changes with their outcomes, to compare them with the log. */

interface Asked {
  /** The Idempotency-Key; null for none. */
  readonly key: string | null;
  /** "refused" when the response says that nothing was changed. */
  readonly outcome: "done" | "refused" | "unknown";
  readonly topic: string;
}

export type Change =
  | (Asked & {
      readonly kind: "create";
      /** From the response; null when there was none. */
      readonly topicId: string | null;
    })
  | (Asked & { readonly kind: "delete" | "grow" })
  /** Each value is set once in a run, so it identifies one change; null resets. */
  | (Asked & { readonly kind: "alter"; readonly values: Readonly<Record<string, string | null>> });
