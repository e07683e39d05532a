// Keeps the access tokens of a running cluster out of a copy that `quorate restore` makes. The copy
// would never learn of a revocation, so a revoked token could read the cluster's secrets there.

import { withoutPauses } from "../../src/base/steps.ts";
import type { MetadataRecord } from "../../src/protocol/metadata-record.ts";
import { removeAccessTokenRecord } from "../../src/state/credentials/access-token.ts";
import { applyBatch } from "../../src/state/metadata-writer.ts";
import type { Risk } from "./checks.ts";
import type { ReplayedCopy } from "./replay.ts";
import type { RiskName } from "./risk-names.ts";

/**
 * A source in another deployment has no address that we could probe. A restore counts as its
 * replacement only if it was also compared with all its brokers.
 */
const COPY_RISKS: readonly RiskName[] = ["source-running", "unverified"];

export interface CopyOptions {
  /** False only for `quorate restore` without `--keep-tokens`. Brokers need their tokens. */
  readonly keepTokens?: boolean;
  readonly accept?: readonly RiskName[];
  /** Whether the target's deployment already runs a cluster with this ID, under another name. */
  readonly runsBeside?: ((clusterId: string) => Promise<boolean>) | undefined;
}

/** Removes all access tokens if the source may still be running. Returns notes for the plan. */
export async function removeTokensOfCopy(
  { store, view }: ReplayedCopy,
  { clusterId, risks }: { readonly clusterId: string; readonly risks: readonly Risk[] },
  { keepTokens = true, accept = [], runsBeside }: CopyOptions,
): Promise<string[]> {
  const count = view.accessTokenCount();
  if (keepTokens || count === 0) return [];
  const names = [...accept, ...risks.map(({ name }) => name)];
  const mayRun = names.some((name) => COPY_RISKS.includes(name));
  if (!mayRun && !(await runsBeside?.(clusterId))) return [];
  const records = [...withoutPauses(view.accessTokens())].map(
    ({ tokenId }) => removeAccessTokenRecord(tokenId) as MetadataRecord,
  );
  applyBatch(store, { lastOffset: view.offset, records });
  return [
    `The source may still be running, so the new cluster gets none of its access tokens (${count}). If the new cluster replaces it, add --keep-tokens, because bridges and HTTP brokers need theirs.`,
  ];
}
