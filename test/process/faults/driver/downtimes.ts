/** Records when each controller process was dead or frozen, on the clients' clock. */

/** A client may notice the end of a downtime this much later. */
const SLACK_MS = 100;

export interface Downtime {
  readonly controllerId: number;
  readonly kind: "killed" | "stopped";
  readonly fromMs: number;
  /** Infinity while the downtime lasts. */
  toMs: number;
}

/** The time during which a client used a controller process. */
interface Use {
  readonly controllerId: number;
  readonly invokedAt: number;
  readonly endedAt: number;
}

export class Downtimes {
  readonly all: Downtime[] = [];

  begin(controllerId: number, kind: Downtime["kind"], nowMs: number): void {
    this.all.push({ controllerId, kind, fromMs: nowMs, toMs: Number.POSITIVE_INFINITY });
  }

  end(controllerId: number, nowMs: number): void {
    for (const downtime of this.all) {
      if (downtime.controllerId !== controllerId) continue;
      if (downtime.toMs === Number.POSITIVE_INFINITY) downtime.toMs = nowMs;
    }
  }

  /** Whether the process was down at any time during its use; without `kind`, dead or frozen. */
  overlaps({ controllerId, invokedAt, endedAt }: Use, kind?: Downtime["kind"]): boolean {
    return this.all.some(
      (downtime) =>
        downtime.kind === (kind ?? downtime.kind) &&
        downtime.controllerId === controllerId &&
        downtime.fromMs <= endedAt &&
        invokedAt <= downtime.toMs + SLACK_MS,
    );
  }
}
