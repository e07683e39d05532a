/**
 * The notices at the top of every screen. They report an outage or a fault, or say that the data
 * is stale, or comes from a read replica or from the past.
 */

import type { ComponentChildren } from "preact";
import { useLayoutEffect } from "preact/hooks";
import { LIMITS_PAGE } from "../../client/http/quorate-error.ts";
import type { KafkaLogBatch } from "../../client/quorate-client.ts";
import { faultSeverity, faultText } from "../../client/sentences/faults.ts";
import { copyText } from "../../client/sentences/read-replica.ts";
import { withholdSentences } from "../../client/sentences/withheld-votes.ts";
import { idList } from "../../client/sentences/words.ts";
import { Heading, Table, Verdict } from "../parts/layout.tsx";
import { Prose } from "../parts/prose.tsx";
import { State, Time } from "../parts/text.tsx";
import { atOffset, here, href, navigate, param, path } from "../state/location.ts";
import { historyStart, nearestBatch, olderStates, shownBatch } from "../state/moment.ts";
import { oldestLoadMs, useQuery } from "../state/query.ts";
import { accountLimit, newestOffset } from "../state/session.ts";
import { faults, follower, members, outage } from "../state/voters.ts";

export function PausedNotice() {
  return (
    <div class="paused-notice">
      <Verdict tone="warning" title="Paused. This page does not show the current state.">
        <LoadTime />
        <p>An idle tab sends no requests. Press any key or move the pointer to continue.</p>
      </Verdict>
    </div>
  );
}

function LoadTime() {
  if (!Number.isFinite(oldestLoadMs.value)) return null;
  return (
    <p>
      The oldest grey values were loaded at <Time ms={oldestLoadMs.value} isFull />.
    </p>
  );
}

export function ReadReplicaNotice() {
  if (follower.value === undefined) return null;
  const text = copyText(follower.value);
  if (follower.value.is_current) {
    return (
      <p class="note follower">
        <b>Read replica.</b> Its copy {text}. Send changes to the cluster itself. The causes of
        changes are unknown, because Apache Kafka does not record them.
      </p>
    );
  }
  return (
    <div class="outage">
      <Verdict tone="critical" title={`The copy of the cluster ${text}.`}>
        <p>
          The read replica has not caught up with an active controller. The output of{" "}
          <code>quorate follow</code> names controllers that it cannot reach.
        </p>
      </Verdict>
    </div>
  );
}

export function LostNotice() {
  return (
    <div class="outage">
      <Verdict tone="critical" title="The cluster has lost the storage of all its controllers.">
        <p>
          Do not restart the brokers. Recover the cluster from their metadata or from a backup, as{" "}
          <code>docs/operating/recovery.md</code> describes.
        </p>
      </Verdict>
    </div>
  );
}

export function AccountLimitNotice() {
  return (
    <div class="outage">
      <Verdict tone="critical" title="Cloudflare has stopped the cluster at a limit.">
        <p>{accountLimit.value}</p>
        <p>
          This page keeps trying. See <code>{LIMITS_PAGE}</code>.
        </p>
      </Verdict>
    </div>
  );
}

export function OutageNotice() {
  if (outage.value === "lost") return <LostNotice />;
  if (outage.value === "account-limit") return <AccountLimitNotice />;
  if (outage.value === null || outage.value === "stale-copy") return null;
  const { data = [], majority } = members.value ?? {};
  const ids = data.filter(({ state }) => state !== null).map((one) => one.controller_id);
  const responding =
    ids.length === 1 ? `only controller ${ids[0]} responds` : `these respond: ${idList(ids)}`;
  const titles = {
    unreachable: "The console cannot reach the cluster. It keeps trying.",
    "no-leader": "The controllers are electing a leader.",
    "no-majority": `The majority is lost: ${majority} of ${data.length} controllers are needed, and ${responding}.`,
  };
  return (
    <div class="outage">
      <Verdict tone="critical" title={titles[outage.value]}>
        {outage.value === "no-majority" && (
          <p>
            Start the missing controllers. Until then no metadata can change, and failed brokers are
            not detected.
          </p>
        )}
        {members.value !== null &&
          withholdSentences(members.value).map((text) => (
            <p key={text}>
              <Prose text={text} />
            </p>
          ))}
        <LoadTime />
      </Verdict>
      {data.length > 0 && (
        <Table
          rows={data}
          keyOf={(row) => row.controller_id}
          columns={[
            ["Voter", (row) => `controller ${row.controller_id}`],
            ["State", ({ state }) => state?.role ?? <State tone="critical">no response</State>],
            ["Epoch", ({ state }) => state?.leader_epoch ?? "–", "number"],
            ["Log end", ({ state }) => state?.log_end_offset ?? "–", "number"],
          ]}
        />
      )}
    </div>
  );
}

export function FaultNotice() {
  if (faults.value.length === 0) return null;
  const isCritical = faults.value.some(({ name }) => faultSeverity(name) === "critical");
  return (
    <ul class={isCritical ? "faults critical" : "faults warning"} aria-label="Faults">
      {faults.value.map(({ controllerId, name, detail }) => {
        const { cause, remedy } = faultText({ controllerId, name });
        return (
          <li key={`${controllerId} ${name}`}>
            <State tone={faultSeverity(name)}>
              <b>
                Controller {controllerId}: {name}.
              </b>
            </State>{" "}
            <Prose text={`${cause} ${remedy}`} />
            {detail !== null && <p class="note">{detail}</p>}
          </li>
        );
      })}
    </ul>
  );
}

/**
 * Shows its children, unless the offset in the URL is outside the retained history. If the offset
 * is inside a batch, it redirects to the end of that batch.
 */
export function MomentGuard({ children }: { children: ComponentChildren }) {
  const at = atOffset.value;
  const { value, isLoading } = useQuery(
    [],
    async () => (at === undefined ? null : nearestBatch({ offset: at })),
    { reloadOn: "never" },
  );
  const batch = (!isLoading && value) || null;
  const isOutside =
    at !== undefined && batch !== null && (at < batch.oldest_offset || at > batch.newest_offset);
  useLayoutEffect(() => {
    if (isLoading) return;
    shownBatch.value = batch?.last_offset === at ? batch : null;
    if (batch !== null && !isOutside && batch.at_offset !== at)
      navigate(here({ at: batch.at_offset }), "replace");
  }, [batch, isLoading]);
  if (isOutside) {
    return (
      <Heading
        title={`Offset ${at} is not available`}
        about={`The kept history reaches from offset ${batch.oldest_offset} to ${batch.newest_offset}.`}
      >
        <a class="button" href={here({ at: batch.at_offset })}>
          Go to offset {batch.at_offset}
        </a>
      </Heading>
    );
  }
  // A comparison that names its end does not show the moment of the time bar.
  const showsMoment = !(path.value.startsWith("/compare") && param("to"));
  return (
    <>
      {at !== undefined && showsMoment && <PastNotice at={at} isLoading={isLoading} kept={batch} />}
      {children}
    </>
  );
}

function PastNotice({
  at,
  isLoading,
  kept,
}: {
  at: number;
  isLoading: boolean;
  kept: KafkaLogBatch | null;
}) {
  const batch = isLoading ? null : shownBatch.value;
  // A time that is too old leads to the start of the history, so say that this is what is shown.
  const startMs =
    kept !== null && at === historyStart(kept) ? kept.history_start_timestamp_ms : null;
  return (
    <p class="past-notice" aria-busy={isLoading}>
      <span>
        <b>The cluster as it was at offset {at}</b>
        {batch && (
          <>
            , <Time ms={batch.timestamp_ms} isFull />
          </>
        )}
        {startMs === null ? (
          batch?.oldest_offset === at && ". No earlier state is kept."
        ) : (
          <>
            . The kept history begins here, at <Time ms={startMs} isFull />.
            {kept && olderStates(kept)}
          </>
        )}
      </span>
      <span class="row">
        <a href={href("/compare", { at: undefined, from: at, to: newestOffset.value })}>
          What changed since?
        </a>
        <a href={here({ at: undefined })}>Back to live</a>
      </span>
    </p>
  );
}
