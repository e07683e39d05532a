/** The plan of a run of the HTTP path, which follows from its seed. */

import { Prng } from "../../../src/base/prng.ts";
import { pick } from "../pick.ts";

export const BROKER_IDS = [11, 12, 13];
/** The broker that uses the guide's plain loop. It has no replica of the topic with messages. */
export const GUIDE_BROKER_ID = 14;
/** Faults begin within this time after the setup. */
export const FAULTY_MS = 90_000;

/** `faults.ts` and `aimed-faults.ts` describe them. */
export const FAULT_KINDS = [
  "cut-leader",
  "crash-controller",
  "crash-gateway",
  "crash-broker",
  "power-loss",
  "stop-broker",
  "cut-broker",
  "slow-follower",
  "lull",
  "replaced-leader",
  "late-heartbeat",
  "late-registration",
  "late-expansion",
  "late-change",
  "last-replica-power-loss",
  "wrong-report",
  "late-report",
] as const;

export type FaultKind = (typeof FAULT_KINDS)[number];

export interface HttpPlan {
  readonly isHttp: true;
  readonly seed: number;
  /** The longest time of a message that is not late. */
  readonly hopMs: number;
  /** How many messages are late, how many lost, and how many repeated. */
  readonly faultsPerMille: number;
  /** The brokers whose heartbeat sockets no proxy refuses. */
  readonly socketIds: readonly number[];
  /** The brokers whose supervisors report each exit. */
  readonly supervisedIds: readonly number[];
  /** broker.session.timeout.ms */
  readonly sessionMs: number;
  /** Also the `wait_ms` of the guide's loop. Not every user who shortens the session adjusts it. */
  readonly heartbeatIntervalMs: number;
  /** Whether a request ends when its client disconnects, as on Cloudflare, or continues. */
  readonly cancelsRequests: boolean;
  /** The region of each controller. The first is preferred as the leader. */
  readonly regions?: readonly string[];
  readonly properties: Readonly<Record<string, string>>;
  readonly faults: readonly { atMs: number; kind: FaultKind; brokerId: number }[];
}

export function drawHttpPlan(seed: number): HttpPlan {
  const prng = Prng.fromNumber(seed);
  // With only some kinds in a run, the long faults are not always disturbed by the others.
  const kinds = [pick(prng, FAULT_KINDS), ...FAULT_KINDS.filter(() => prng.below(2) === 0)];
  const maxPauseMs = pick(prng, [5000, 10_000, 20_000]);
  const faults = [];
  for (let atMs = 2000; atMs < FAULTY_MS; atMs += prng.below(maxPauseMs))
    faults.push({ atMs, kind: pick(prng, kinds), brokerId: pick(prng, BROKER_IDS) });
  const sessionMs = pick(prng, [3000, 9000, 9000]);
  return {
    isHttp: true,
    seed,
    hopMs: pick(prng, [4, 20, 60]),
    faultsPerMille: pick(prng, [0, 10, 30, 80]),
    socketIds: BROKER_IDS.filter(() => prng.below(3) > 0),
    supervisedIds: BROKER_IDS.filter(() => prng.below(3) > 0),
    sessionMs,
    heartbeatIntervalMs: pick(prng, [2000, Math.min(2000, sessionMs / 3)]),
    properties: {
      "broker.session.timeout.ms": String(sessionMs),
      "quorate.park.idle.ms": "2000",
      "quorate.broker.silence.hold.ms": pick(prng, ["0", "900000", "900000"]),
      // A leader that is cut off resigns after one and a half times this.
      "controller.quorum.fetch.timeout.ms": pick(prng, ["2000", "5000"]),
    },
    faults,
    cancelsRequests: prng.below(2) === 0,
    regions: pick(prng, [[], ["weur", "eeur", "enam"], ["weur", "eeur", "eeur"]]),
  };
}
