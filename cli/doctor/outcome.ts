// The result of one check, and the parts of it that several checks have in common.

import { type HealthFinding, judgeHealth } from "../../client/sentences/health.ts";
import { type Diagnostics, type Facts, Missing, type Probe } from "./facts.ts";

export interface Finding {
  /** `unknown`: the check, or a part of it, could not be made. */
  readonly status: "critical" | "warning" | "unknown";
  /** What is wrong, and what to change. */
  readonly message: string;
}

export interface Outcome {
  /** What was observed, without a judgement. Empty if nothing was. */
  readonly observed: string;
  /** The check passes only if this is empty. */
  readonly findings: readonly Finding[];
  /** True if the cluster has nothing to check, such as round trips with one voter. */
  readonly isInapplicable?: true;
}

export const critical = (message: string): Finding => ({ status: "critical", message });
export const warning = (message: string): Finding => ({ status: "warning", message });
export const unknown = (message: string): Finding => ({ status: "unknown", message });

export function notApplicable(reason: string): Outcome {
  return { observed: reason, findings: [], isInapplicable: true };
}

/** For the checks of a production setup, which a development server cannot and need not pass. */
export const ONLY_DEPLOYED = notApplicable("a development server; check this on the deployment");

export function notChecked(reason: string): Outcome {
  return { observed: "", findings: [unknown(reason)] };
}

/**
 * The health findings about controllers or brokers, as `quorate status` and the console show them.
 */
export function healthFindings(
  { quorum: { stall, faults, members, description, failedReads }, partitions }: Facts,
  scope: HealthFinding["scope"],
): Finding[] {
  const { findings } = judgeHealth({
    outage: stall,
    failedReads,
    faults,
    members,
    quorum: description,
    ...(!(partitions instanceof Missing) && partitions),
  });
  return findings
    .filter((finding) => finding.scope === scope)
    .map(({ severity, message }) => ({ status: severity, message }));
}

/** The measurements by controller id, and a finding for each voter without them. */
export function probesOf({ voters }: Diagnostics): {
  readonly probes: readonly (readonly [id: number, probe: Probe])[];
  readonly unmeasured: readonly Finding[];
} {
  return {
    probes: voters.flatMap(({ controller_id: id, probe }) => (probe ? [[id, probe] as const] : [])),
    unmeasured: voters
      .filter(({ probe }) => probe === null)
      .map(({ controller_id: id, error }) =>
        unknown(`Controller ${id} was not measured: ${error}.`),
      ),
  };
}

/** For example "controllers 1, 2". */
export function controllersText(ids: readonly number[]): string {
  return `${ids.length === 1 ? "controller" : "controllers"} ${ids.join(", ")}`;
}
