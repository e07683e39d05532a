/**
 * Formats a controller: resolves the feature levels of a new cluster and stores its format
 * document.
 */

import { Refusal } from "../../base/refusal.ts";
import { NO_ELECTION } from "../../raft/storage/election-store.ts";
import { initialMinIsr } from "../../state/features/cluster-min-isr.ts";
import { resolveFormat } from "../../state/features/format-levels.ts";
import type { ApiFailure } from "../call-data/api.ts";
import type { FormatDocument } from "../call-data/format-document.ts";
import { superUsersProblem } from "../config/administrator.ts";
import type { ControllerConfig } from "../config/controller-config.ts";
import type { NodeStores } from "../storage/node-stores.ts";

export interface Formatted {
  readonly kind: "formatted";
  readonly already: boolean;
}

export interface FormatLevelsReply {
  readonly kind: "format-levels";
  readonly metadataVersion: number;
  readonly features: Readonly<Record<string, number>>;
  /** The cluster-wide min.insync.replicas that comes with eligible leader replicas (KIP-966). */
  readonly minIsr: string;
}

type Refused = Extract<ApiFailure, { kind: "refused" }>;

interface FormatOptions {
  readonly controllerId: number;
  readonly config: ControllerConfig;
  /**
   * Writes the other stores once the document is accepted. Returns a reason to refuse it, or null.
   */
  prepare(): string | null;
}

/**
 * Stores the format document. Retrying with the same document succeeds and changes nothing. An
 * invalid or different document is refused with INVALID_REQUEST.
 */
export function formatController(
  { formats, elections }: Pick<NodeStores, "formats" | "elections">,
  document: FormatDocument,
  { controllerId, config, prepare }: FormatOptions,
): Formatted | Refused {
  const present = formats.load();
  if (present !== null) {
    if (canonical(present) === canonical(document)) return { kind: "formatted", already: true };
    return refused(
      `Controller ${controllerId} is already formatted for cluster ${present.clusterId}.`,
    );
  }
  const { node } = document;
  if (node !== undefined && node.id !== controllerId) {
    return refused(`Controller ${controllerId} cannot be formatted with the node id ${node.id}.`);
  }
  if (node === undefined && !document.controllers.some(({ id }) => id === controllerId)) {
    return refused(`Controller ${controllerId} is not among the controllers to format.`);
  }
  const administrator = document.accessToken?.principal;
  if (administrator !== undefined) {
    const problem = superUsersProblem(config, administrator);
    if (problem !== null) return refused(problem);
  }
  const reason = prepare();
  if (reason !== null) return refused(reason);
  // Always store an election row, so that a missing row later means damage. A restore has already
  // written one in `prepare`.
  if (elections.load() === null)
    elections.save({ ...NO_ELECTION, leaderEpoch: document.firstEpoch ?? 0 });
  formats.save(document);
  return { kind: "formatted", already: false };
}

/**
 * Resolves a release and explicit feature levels to the levels of a new cluster, or refuses them.
 */
export function resolveLevels(
  {
    release,
    features,
  }: {
    readonly release: string | null;
    readonly features: Readonly<Record<string, number>>;
  },
  properties: ReadonlyMap<string, string>,
): FormatLevelsReply | Refused {
  const resolved = resolveFormat({ release, features });
  if (resolved instanceof Refusal) return refused(resolved.message ?? "");
  return {
    kind: "format-levels",
    metadataVersion: resolved.metadataVersion,
    features: resolved.features,
    minIsr: initialMinIsr(properties),
  };
}

export function refused(message: string): Refused {
  return { kind: "refused", error: "INVALID_REQUEST", message };
}

/** JSON-like text with sorted keys, to compare documents. */
function canonical(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(canonical).join(",")}]`;
  if (value === null || typeof value !== "object") return JSON.stringify(value);
  const entries = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${entries.map(([name, inner]) => `${name}:${canonical(inner)}`).join(",")}}`;
}
