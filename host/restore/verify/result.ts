// The result of `quorate verify`, as a table with advice or as JSON.

import type { VoterState } from "../../../src/controller/call-data/verification.ts";
import { tableLines } from "../../output/table.ts";

export interface ControllerResult {
  readonly id: number;
  /** "repaired": it had damage at the beginning of the verification, and is equal now. */
  readonly state: VoterState | "repaired";
  readonly digest: string | null;
  readonly detail: string | null;
}

export interface Result {
  /** False for a data folder. */
  readonly isRunning: boolean;
  /** The digests cover the records below this offset; null without a digest. */
  readonly endOffset: number | null;
  readonly controllers: readonly ControllerResult[];
}

export function isIntact({ controllers }: Result): boolean {
  return controllers.every(({ state }) => state === "equal");
}

export function resultValue(result: Result): object {
  return {
    is_intact: isIntact(result),
    end_offset: result.endOffset,
    voters: result.controllers.map(({ id, ...rest }) => ({ controller_id: id, ...rest })),
  };
}

export function resultLines(result: Result): string[] {
  const rows = result.controllers.map(({ id, state, digest, detail }) => {
    return [id, state, digest ?? "-", detail ?? ""];
  });
  return [...tableLines(["CONTROLLER", "RESULT", "DIGEST", "DETAIL"], rows), conclusion(result)];
}

function conclusion(result: Result): string {
  const { controllers, endOffset, isRunning } = result;
  const count = (...states: ControllerResult["state"][]): number =>
    controllers.filter(({ state }) => states.includes(state)).length;
  if (isIntact(result)) {
    return `All controllers are intact, and their states are equal at offset ${(endOffset ?? 0) - 1}.`;
  }
  if (count("equal", "repaired") <= controllers.length / 2) {
    return "Could not confirm that a majority of the controllers is intact and has the same metadata. See docs/operating/faults.md#verify-the-stored-data.";
  }
  if (count("damaged", "differs") > 0) {
    return isRunning
      ? "A majority is intact. The others repair themselves: watch `quorate status`, then verify again."
      : "A majority is intact. Start the quorum: the others repair themselves. Then verify again.";
  }
  if (count("unavailable") > 0) return "A majority is intact. The others could not be compared.";
  return "Damage was found and repaired. Check the disk of that controller.";
}
