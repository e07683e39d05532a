/** Polls each controller's state to detect outages and faults. This works without a leader. */

import { computed, signal } from "@preact/signals";
import { sleep } from "../../client/http/backoff.ts";
import { isClusterLost, verdictOf } from "../../client/http/verdict.ts";
import type { KafkaQuorumMemberList } from "../../client/quorate-client.ts";
import {
  faultsOfMembers,
  faultsOfMetrics,
  type NamedFault,
} from "../../client/sentences/faults.ts";
import { isIdle, nowMs, whenActive } from "./activity.ts";
import { atOffset, path } from "./location.ts";
import { isLogFollowed } from "./log-end.ts";
import { hasOutdatedValue, interruptions, isQuorumDown } from "./query.ts";
import { accountLimit, api, noteAccountLimit, noteOffset } from "./session.ts";

const FAST_POLL_MS = 1000;
const SLOW_POLL_MS = 4000;
/** Longer than a pause and a request that times out, after which we report an outage. */
const STALE_AFTER_MS = 15_000;

export const members = signal<KafkaQuorumMemberList | null>(null);
export const faults = signal<readonly NamedFault[]>([]);
/** Why the last poll has failed; undefined if it has succeeded. */
export const membersError = signal<unknown>(undefined);
const isUnreachable = signal(false);
const isLost = signal(false);

/** When the last poll ended, with any result; null before the first one. */
export const polledMs = signal<number | null>(null);

/** Whether the live view has stopped because the tab is idle. */
export const isPaused = computed(() => isIdle.value && atOffset.value === undefined);

const isPollOld = computed(() => nowMs.value - (polledMs.value ?? nowMs.value) > STALE_AFTER_MS);

/** Whether the live view is paused, or has not loaded everything again after a pause or outage. */
export const isStale = computed(() => {
  const isOld = isPollOld.value || hasOutdatedValue.value;
  return isPaused.value || (isOld && atOffset.value === undefined && outage.value === null);
});

/** The read replica's state if `quorate follow` serves this console, and otherwise undefined. */
export const follower = computed(() => members.value?.follower);

export const outage = computed(() => {
  if (isLost.value) return "lost";
  if (accountLimit.value !== null) return "account-limit";
  if (isUnreachable.value) return "unreachable";
  if (members.value === null) return null;
  if (follower.value !== undefined) return follower.value.is_current ? null : "stale-copy";
  const states = members.value.data.flatMap(({ state }) => state ?? []);
  if (states.length < members.value.majority) return "no-majority";
  const { data } = members.value;
  const isApache = (id: number) =>
    data.some((one) => one.controller_id === id && one.state?.role === "apache");
  // An Apache controller does not report that it leads.
  const hasLeader = states.some(
    ({ role, leader_id: id }) => role === "leader" || (role === "follower" && isApache(id)),
  );
  return hasLeader ? null : "no-leader";
});

/** Polls while the tab is active; returns the function that stops it. */
export function followVoters(): () => void {
  const stop = new AbortController();
  void poll(stop.signal);
  return () => {
    stop.abort();
    polledMs.value = null;
    isQuorumDown.value = false;
  };
}

async function poll(signal: AbortSignal): Promise<void> {
  for (await whenActive(signal); !signal.aborted; await whenActive(signal)) {
    await loadMembers(signal);
    if (signal.aborted) return;
    isQuorumDown.value = outage.value !== null;
    if (isQuorumDown.value || isPollOld.value) interruptions.value += 1;
    polledMs.value = Date.now();
    await sleep(path.value === "/" || isQuorumDown.value ? FAST_POLL_MS : SLOW_POLL_MS, signal);
  }
}

async function loadMembers(signal: AbortSignal): Promise<void> {
  try {
    members.value = (await api().quorum.listMembers({ signal }).first()).value;
    membersError.value = undefined;
    noteAccountLimit(undefined);
    isUnreachable.value = false;
    isLost.value = false;
    faults.value = faultsOfMembers(members.value);
    noteOffsets(members.value);
  } catch (error) {
    // Another cluster runs at this address now, so all offsets are void.
    if (verdictOf(error) === 404) location.reload();
    members.value = null;
    membersError.value = signal.aborted ? undefined : error;
    noteAccountLimit(error);
    isLost.value = isClusterLost(error);
    isUnreachable.value = !signal.aborted && (verdictOf(error) ?? 500) >= 500;
    // At a limit, every controller would be reported as down, with a remedy that does not help.
    const mayHaveFaults = verdictOf(error) === 503 && accountLimit.value === null;
    faults.value = mayHaveFaults ? await faultsWithoutMembers(signal) : [];
  }
}

function noteOffsets({ data }: KafkaQuorumMemberList): void {
  if (isLogFollowed()) return;
  for (const { state } of data) noteOffset(state && state.high_watermark - 1);
}

function faultsWithoutMembers(signal: AbortSignal): Promise<NamedFault[]> {
  return api()
    .gateway.metrics({ signal })
    .then(
      ({ value }) => faultsOfMetrics(value),
      () => [],
    );
}
