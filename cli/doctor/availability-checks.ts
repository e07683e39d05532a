// Checks that the quorum works, and that no single failure can stop it.

import { brokerList, capitalized, counted, duration } from "../../client/sentences/words.ts";
import { advertisesLoopback } from "../../src/raft/membership/peer-endpoints.ts";
import { majorityOf } from "../../src/raft/progress/high-watermark.ts";
import { isLoopbackName } from "../../workers/gateway/auth/access.ts";
import { type Facts, type MeasuredFacts, Missing } from "./facts.ts";
import {
  controllersText,
  type Finding,
  healthFindings,
  notApplicable,
  notChecked,
  ONLY_DEPLOYED,
  type Outcome,
  probesOf,
  unknown,
  warning,
} from "./outcome.ts";

type Placement = readonly (readonly [id: number, place: string])[];

export function checkQuorum(facts: Facts): Outcome {
  const { leaderId, uptimesMs, stall } = facts.quorum;
  const uptimes = [...uptimesMs].map(([id, ms]) => `${id}: ${duration(ms)}`);
  const withoutLeader = stall === null ? "the leader is unknown" : "no leader";
  const leader = leaderId === null ? withoutLeader : `controller ${leaderId} leads`;
  return {
    observed: uptimes.length === 0 ? leader : `${leader}; uptime of ${uptimes.join(", ")}`,
    findings: healthFindings(facts, "controllers"),
  };
}

export function checkLocations(facts: MeasuredFacts): Outcome {
  const { host, voters } = facts.diagnostics;
  if (host === "cloudflare") return checkDataCentres(facts);
  if (host === "emulator") return ONLY_DEPLOYED;
  const remedy = "Give each voter a machine of its own (docs/operating/machines.md).";
  if (host === "start") {
    const message = `\`quorate start\` runs all controllers on one machine, so they fail together. ${remedy}`;
    return { observed: "all on one machine", findings: [warning(message)] };
  }
  const { hosts } = facts.quorum;
  if (hosts.size === 0)
    return notChecked(
      "The addresses of the voters are unknown, because no active controller has described the quorum.",
    );
  const placement = [...hosts].map(
    ([id, name]) => [id, isLoopbackName(name) ? "localhost" : name.toLowerCase()] as const,
  );
  const differing = differingHosts(facts);
  const unreachable = differing
    .filter(({ host, advertised }) => advertisesLoopback({ host }, advertised))
    .map(({ id, host, advertised }) =>
      warning(
        `Controller ${id} is at ${host}, but advertises ${advertised.host}. Kafka's tools on other machines cannot reach it there. Correct its advertised.listeners, and restart it.`,
      ),
    );
  return {
    observed: [
      `${placementText(placement)} (host names; racks and zones are not visible)`,
      ...differing.map(({ id, advertised }) => `${id} advertises ${advertised.host}`),
    ].join("; "),
    findings: [...sharedPlaces(placement, voters.length, remedy), ...unreachable],
  };
}

interface DifferingHost {
  readonly id: number;
  readonly host: string;
  readonly advertised: { readonly host: string };
}

/** The voters that the quorum calls at a host that they do not advertise. */
function differingHosts({ quorum: { hosts, controllers = [] } }: Facts): DifferingHost[] {
  return controllers.flatMap(({ controller_id: id, listeners }) => {
    const host = hosts.get(id);
    const [advertised] = listeners;
    const isAdvertised = listeners.some((one) => one.host.toLowerCase() === host?.toLowerCase());
    return host === undefined || advertised === undefined || isAdvertised
      ? []
      : { id, host, advertised };
  });
}

function checkDataCentres({ diagnostics }: MeasuredFacts): Outcome {
  const { probes, unmeasured } = probesOf(diagnostics);
  const placement = probes.flatMap(([id, { location }]) =>
    location === null ? [] : [[id, location] as const],
  );
  const unlocated = probes
    .filter(([, { location }]) => location === null)
    .map(([id]) => unknown(`Cloudflare has not told controller ${id} its data centre.`));
  const remedy = "Move a voter: `quorate voter replace <id> <new id> --region <region>`.";
  const shared = sharedPlaces(placement, diagnostics.voters.length, remedy);
  return { observed: placementText(placement), findings: [...shared, ...unlocated, ...unmeasured] };
}

/**
 * Warns about each machine or data centre whose failure would leave the voters without a majority.
 */
function sharedPlaces(placement: Placement, voterCount: number, remedy: string): Finding[] {
  if (voterCount <= 2) {
    const size = voterCount === 1 ? "one voter" : "two voters";
    const message = `A quorum of ${size} stops if one voter fails. To grow it to three voters, run \`quorate voter add <id>\`.`;
    return [warning(message)];
  }
  return groupsOf(placement)
    .filter(({ ids }) => voterCount - ids.length < majorityOf(voterCount))
    .map(({ place, ids }) =>
      warning(`A failure of ${place} stops ${controllersText(ids)}, and the quorum. ${remedy}`),
    );
}

export function checkIsolates({ diagnostics }: MeasuredFacts): Outcome {
  const { host, voters } = diagnostics;
  if (host === "emulator") return ONLY_DEPLOYED;
  if (voters.length === 1) return notApplicable("one voter");
  const { probes, unmeasured } = probesOf(diagnostics);
  const placement = probes.map(([id, probe]) => [id, probe.isolate_id.slice(0, 8)] as const);
  const remedy =
    host === "start"
      ? "Use `quorate controller` (docs/operating/machines.md)."
      : "Put the voters in different regions (docs/operating/voters.md).";
  const shared = groupsOf(placement)
    .filter(({ ids }) => ids.length > 1)
    .map(({ ids }) =>
      warning(
        `${capitalized(controllersText(ids))} share a thread and its memory, and fail together. ${remedy}`,
      ),
    );
  return { observed: placementText(placement), findings: [...shared, ...unmeasured] };
}

export function checkListeners({ partitions }: Facts): Outcome {
  if (partitions instanceof Missing) return notChecked(partitions.reason);
  const idsWith = (value: boolean): number[] =>
    partitions.brokers.flatMap((one) => (one.can_check_listeners === value ? one.broker_id : []));
  const checked = idsWith(true);
  const unchecked = idsWith(false);
  if (checked.length + unchecked.length === 0)
    return notApplicable("no active broker has a Kafka connection, or early fencing is off");
  const message = `The listeners of ${brokerList(unchecked)} cannot be checked, so a crash is noticed only when the session expires. See docs/operating/broker-failures.md#brokers-that-cannot-be-checked.`;
  return {
    observed: `${checked.length} of ${counted(checked.length + unchecked.length, "broker")} can be checked`,
    findings: unchecked.length > 0 ? [warning(message)] : [],
  };
}

export function checkHeartbeats({ partitions }: Facts): Outcome {
  if (partitions instanceof Missing) return notChecked(partitions.reason);
  if (partitions.brokers.length === 0) return notApplicable("no broker is registered");
  const slow = partitions.brokers.filter((one) => one.slow_heartbeat_interval_ms);
  if (slow.length === 0) return { observed: "frequent enough for the session", findings: [] };
  const brokers = brokerList(slow.map((one) => one.broker_id));
  const longestMs = Math.max(...slow.map((one) => one.slow_heartbeat_interval_ms ?? 0));
  const message = `The last two heartbeats of ${brokers} were up to ${longestMs} ms apart, which is more than half the session. One lost heartbeat can then get a healthy broker fenced, and a crashed broker can keep its partitions for 30 s longer. Send at least three heartbeats per session, or raise broker.session.timeout.ms.`;
  return {
    observed: `too rare for ${counted(slow.length, "broker")}`,
    findings: [warning(message)],
  };
}

function groupsOf(placement: Placement): { place: string; ids: number[] }[] {
  return [...new Set(placement.map(([, place]) => place))].map((place) => ({
    place,
    ids: placement.filter(([, other]) => other === place).map(([id]) => id),
  }));
}

function placementText(placement: Placement): string {
  return placement.map(([id, place]) => `${id}: ${place}`).join(", ");
}
