// The timing checks of `quorate doctor`: the network round trip and the disk flush, which together
// make up a commit's latency, and the differences between clocks.

import { duration } from "../../client/sentences/words.ts";
import { MAX_CLOCK_SKEW_MS } from "../../src/controller/quorum/peers/clock-comparison.ts";
import { majorityOf } from "../../src/raft/progress/high-watermark.ts";
import type { MeasuredFacts, Probe } from "./facts.ts";
import {
  controllersText,
  type Finding,
  notApplicable,
  notChecked,
  ONLY_DEPLOYED,
  type Outcome,
  probesOf,
  unknown,
  warning,
} from "./outcome.ts";

/** More than a round trip within a continent. */
const SLOW_ROUND_TRIP_MS = 50;
/** Several times the flush of an SSD, or of a Durable Object. */
const SLOW_FLUSH_MS = 50;
/** No synchronized clock is this far off. It leaves time to act before `MAX_CLOCK_SKEW_MS`. */
const DRIFT_MS = 1000;

type Offset = Probe["clock_offset"];

export function checkRoundTrips({ diagnostics, quorum }: MeasuredFacts): Outcome {
  const { voters } = diagnostics;
  if (diagnostics.host === "emulator") return ONLY_DEPLOYED;
  if (voters.length === 1) return notApplicable("one voter");
  const { probes, unmeasured } = probesOf(diagnostics);
  const trips = probes.flatMap(([from, probe]) =>
    probe.round_trips.map(({ controller_id: to, duration_ms: ms }) => ({ from, to, ms })),
  );
  // A voter without measurements has a finding already.
  const broken = trips
    .filter(({ to, ms }) => ms === null && probes.some(([id]) => id === to))
    .map(({ from, to }) =>
      warning(
        `Controller ${from} cannot reach controller ${to}. The event peer-failed in its log has the reason.`,
      ),
    );
  const observed = trips
    .filter(({ ms }) => ms !== null)
    .map(({ from, to, ms }) => `${from} to ${to}: ${ms} ms`);
  const toMajority = probes.flatMap(([id, probe]) => {
    const ascending = probe.round_trips
      .flatMap((one) => one.duration_ms ?? [])
      .sort((a, b) => a - b);
    const ms = ascending[majorityOf(voters.length) - 2];
    return ms === undefined ? [] : [{ id, ms }];
  });
  const slow = slowCommits(toMajority, quorum.leaderId);
  return { observed: observed.join(", "), findings: [...broken, ...slow, ...unmeasured] };
}

/** Warns if commits are slow. `toMajority` has each voter's round trip to its nearest majority. */
function slowCommits(
  toMajority: readonly { readonly id: number; readonly ms: number }[],
  leaderId: number | null,
): Finding[] {
  const leader = toMajority.find(({ id }) => id === leaderId);
  if (leader === undefined)
    return [unknown("No leader has measured its round trip to a majority.")];
  if (leader.ms <= SLOW_ROUND_TRIP_MS) return [];
  const [best = leader] = [...toMajority].sort((a, b) => a.ms - b.ms);
  const remedy =
    best.ms <= SLOW_ROUND_TRIP_MS
      ? `Controller ${best.id} needs ${best.ms} ms: run \`quorate voter lead ${best.id}\`.`
      : "Move a majority of the voters closer together with `quorate voter replace`.";
  return [warning(`Each commit waits ${leader.ms} ms for a majority. ${remedy}`)];
}

export function checkFlush({ diagnostics }: MeasuredFacts): Outcome {
  const { probes, unmeasured } = probesOf(diagnostics);
  const remedy =
    diagnostics.host === "cloudflare"
      ? "If that lasts, move it to another region with `quorate voter replace`."
      : "Give it an SSD that no broker writes to, and check the load of its machine.";
  // Ignore slow flushes on a development server. A failed measurement is still reported.
  const slow = probes
    .filter(([, probe]) => diagnostics.host !== "emulator" && probe.flush_ms > SLOW_FLUSH_MS)
    .map(([id, { flush_ms: ms }]) =>
      warning(`Controller ${id} needs ${ms} ms to make a write durable. ${remedy}`),
    );
  const observed = probes.map(([id, probe]) => `${id}: ${probe.flush_ms} ms`).join(", ");
  return { observed, findings: [...slow, ...unmeasured] };
}

/**
 * Compares the voters' clocks with each other and with ours, in case they all share the same error.
 */
export function checkClocks({ diagnostics, quorum, sentMs, receivedMs }: MeasuredFacts): Outcome {
  const { probes, unmeasured } = probesOf(diagnostics);
  const stoppedIds = quorum.faults
    .filter(({ name }) => name === "timers-stopped")
    .map(({ controllerId }) => controllerId);
  // NTP would not help a clock that stands still.
  if (stoppedIds.length > 0)
    return notChecked(`The timers of ${controllersText(stoppedIds)} have stopped.`);
  if (probes.length === 0) return { observed: "", findings: unmeasured };
  const own: Offset = {
    min_ms: sentMs - diagnostics.received_timestamp_ms,
    max_ms: receivedMs - diagnostics.replied_timestamp_ms,
  };
  const clocks = [
    ...probes.map(([id, probe]) => ({ name: `controller ${id}`, ...probe.clock_offset })),
    { name: "this machine", ...own },
  ];
  const gaps = clocks.flatMap((ahead) =>
    clocks
      .filter((behind) => behind !== ahead)
      .map((behind) => ({
        ahead: ahead.name,
        behind: behind.name,
        minMs: ahead.min_ms - behind.max_ms,
        maxMs: ahead.max_ms - behind.min_ms,
      })),
  );
  const maxMs = Math.max(...gaps.map((gap) => gap.maxMs));
  const widest = gaps.reduce((a, b) => (b.minMs > a.minMs ? b : a));
  const voters = controllersText(probes.map(([id]) => id));
  const observed = `${voters} and this machine differ by at most ${duration(maxMs)}`;
  if (widest.minMs > DRIFT_MS) {
    const message = `The clock of ${widest.ahead} is at least ${duration(widest.minMs)} ahead of that of ${widest.behind}. Synchronize the wrong one with NTP.`;
    return { observed, findings: [warning(message), ...unmeasured] };
  }
  const imprecise = unknown("The responses were too slow to compare the clocks. Try again.");
  return { observed, findings: [...(maxMs > MAX_CLOCK_SKEW_MS ? [imprecise] : []), ...unmeasured] };
}
