/** The first screen: is the cluster healthy, which controller leads, and what has just happened? */

import { type FailedRead, MEMBERS_SUBJECT, outageOf } from "../../client/http/unavailable.ts";
import type { KafkaBroker, KafkaClusterCounts } from "../../client/quorate-client.ts";
import { backupAgeOf } from "../../client/sentences/backups.ts";
import { replicaDiskSentences } from "../../client/sentences/disks.ts";
import { type Health, judgeHealth } from "../../client/sentences/health.ts";
import { explainLeader } from "../../client/sentences/history.ts";
import { readStalledPartitions, type StalledPartition } from "../../client/sentences/min-isr.ts";
import { counted, grouped, sentencesOf } from "../../client/sentences/words.ts";
import { NoBrokers } from "../parts/broker-state.tsx";
import { Commands, curl, kafkaTool, quorate } from "../parts/commands.tsx";
import { EventList, isEventInUse } from "../parts/event-list.tsx";
import { loadLeaderChange } from "../parts/history-list.tsx";
import { Section, useTitle, Verdict } from "../parts/layout.tsx";
import { Loaded } from "../parts/loaded.tsx";
import { OperationSummary } from "../parts/operation-progress.tsx";
import { PARTITION_STATES } from "../parts/partition-table.tsx";
import { Prose } from "../parts/prose.tsx";
import { Mark, PartitionLink, Time } from "../parts/text.tsx";
import { whenActive } from "../state/activity.ts";
import { clusterTimeMs } from "../state/clock.ts";
import { quickCounts, withTotals } from "../state/counts.ts";
import { atOffset, href } from "../state/location.ts";
import { useEvents } from "../state/log-window.ts";
import { firstRows, isQuorumDown, type Read, useQuery } from "../state/query.ts";
import { api } from "../state/session.ts";
import { faults, isPaused, members, membersError } from "../state/voters.ts";
import {
  BrokerTable,
  ControllerTable,
  JoiningNodes,
  type QuorumView,
  useHeartbeats,
} from "./quorum-table.tsx";

const RECENT_EVENTS = 8;
const HEADLINE_SENTENCES = 2;
const MAX_FINDINGS = 8;
const TONES = {
  healthy: "good",
  unknown: "warning",
  degraded: "warning",
  critical: "critical",
  unavailable: "critical",
} as const;

async function loadQuorum(read: Read): Promise<QuorumView> {
  if (read.atOffset !== undefined) {
    const options = { ...read, pageSize: 1 };
    const [elections, sets] = await Promise.all([
      firstRows(api().quorum.listElections(options), 1),
      firstRows(api().quorum.listVoterSets(options), 1),
    ]);
    const [last] = elections.rows;
    return {
      leaderId: last?.leader_id,
      epoch: last?.leader_epoch,
      sinceMs: last?.timestamp_ms,
      // A static quorum writes no voter sets, so take the voters from its last election.
      voterIds: (sets.rows[0] ?? last)?.voter_ids ?? [],
      live: null,
      outage: null,
      failedReads: [],
    };
  }
  const { value: live } = await api().quorum.get(read);
  await whenActive(read.signal);
  const failedReads: FailedRead[] = [];
  const outage = await outageOf(api().gateway.isReady({ signal: read.signal }), failedReads);
  const election =
    live.elections.find((one) => one.leader_epoch === live.leader_epoch) ?? live.last_leader_change;
  return {
    leaderId: live.leader_id,
    epoch: live.leader_epoch,
    sinceMs: election?.timestamp_ms,
    voterIds: live.voters.map((one) => one.replica_id),
    live,
    outage,
    failedReads,
  };
}

export function NowScreen() {
  useTitle("Status");
  const quorum = useQuery([], loadQuorum, { reloadOn: "timer", pauseMs: 1000 });
  const metadata = useQuery<Omit<Cluster, "quorum">>([], async (read, show, previous) => {
    const [brokers, counts] = await Promise.all([
      api().brokers.list(read).all(),
      quickCounts(read),
    ]);
    // The quick counts may omit this number. Keep its previous value, or a critical verdict would
    // drop to a warning until the full counts arrive.
    const under_min_isr_partitions =
      counts.under_min_isr_partitions ?? previous?.counts.under_min_isr_partitions ?? null;
    const quick = {
      brokers,
      counts: { ...counts, under_min_isr_partitions },
      stalledPartitions: previous?.stalledPartitions ?? [],
    };
    const value = await withTotals(quick, read, show);
    // The counts are worth showing even if their cause cannot be read.
    const stalledPartitions = await readStalledPartitions(api(), value.counts, read).catch(
      () => [],
    );
    return { ...value, stalledPartitions };
  });
  const events = useEvents({ size: RECENT_EVENTS, isHeld: isEventInUse });
  const cluster = {
    value: quorum.value && metadata.value && { quorum: quorum.value, ...metadata.value },
    error: quorum.error ?? metadata.error,
    isLoading: quorum.isLoading || metadata.isLoading,
  };
  const at = atOffset.value;
  const failedReads = [
    { subject: "the controllers", error: quorum.error },
    { subject: "the brokers and partitions", error: metadata.error },
    { subject: MEMBERS_SUBJECT, error: at === undefined && membersError.value },
  ].filter(({ error }) => error);
  return (
    <div class="now">
      <h1 class="unseen">Cluster status</h1>
      <Loaded query={cluster}>
        {(value) => <Overview {...value} failedReads={failedReads} />}
      </Loaded>
      <OperationSummary />
      <Section
        title={at === undefined ? "What just happened" : "What led up to this moment"}
        aside={<a href={href("/log")}>All events</a>}
      >
        <Loaded query={events}>
          {(page) =>
            page.events.length === 0 ? (
              <p class="note">
                {page.olderOffset === null
                  ? `A snapshot has replaced the records before offset ${page.logStartOffset}.`
                  : "The last records in the log change no metadata."}
              </p>
            ) : (
              <EventList page={page} />
            )
          }
        </Loaded>
      </Section>
      <Commands
        tasks={{
          "Describe the quorum":
            at === undefined
              ? [
                  quorate("status --watch"),
                  curl("GET", "/quorum"),
                  kafkaTool("metadata-quorum", "describe --replication"),
                ]
              : [quorate(`status --at ${at}`)],
          "Elect the preferred leaders": [
            curl("POST", "/elections", { election_type: "PREFERRED" }),
            kafkaTool("leader-election", "--election-type preferred --all-topic-partitions"),
          ],
        }}
      />
    </div>
  );
}

interface Cluster {
  quorum: QuorumView;
  brokers: readonly KafkaBroker[];
  counts: KafkaClusterCounts;
  stalledPartitions: readonly StalledPartition[];
}

function Overview({ failedReads, ...cluster }: Cluster & { failedReads: readonly FailedRead[] }) {
  const { quorum, counts } = cluster;
  const brokers = useHeartbeats(quorum, cluster.brokers);
  const activeCount = brokers.filter(
    (one) => !one.is_fenced && !one.is_silent && !one.is_in_controlled_shutdown,
  ).length;
  // Old fetch times would contradict the notice about the outage.
  if (isQuorumDown.value && quorum.live !== null) return <Counts counts={counts} />;
  const health = judgeHealth({
    outage: quorum.outage,
    failedReads: [...quorum.failedReads, ...failedReads],
    // The log records neither faults nor backups.
    faults: quorum.live === null ? [] : faults.value,
    backupAgeMs: quorum.live && backupAgeOf(members.value, clusterTimeMs()),
    quorum: quorum.live,
    brokers,
    counts,
    stalledPartitions: cluster.stalledPartitions,
  });
  return (
    <>
      {!isPaused.value && <HealthVerdict {...cluster} health={health} />}
      {brokers.length === 0 && counts.topics === 0 ? (
        quorum.live && <NoBrokers />
      ) : (
        <Counts counts={counts} />
      )}
      <div class="columns">
        <Section
          title="Controllers"
          aside={quorum.live && `High watermark ${quorum.live.high_watermark}`}
        >
          <ControllerTable quorum={quorum} findings={health.findings} />
          {quorum.live && <JoiningNodes live={quorum.live} brokers={brokers} />}
        </Section>
        <Section
          title="Brokers"
          aside={brokers.length > 0 && `${activeCount} of ${brokers.length} active`}
        >
          <BrokerTable quorum={quorum} brokers={brokers} />
        </Section>
      </div>
    </>
  );
}

/** Summarizes the cluster's health, starting with the worst finding. */
function statementOf({ quorum, brokers }: Cluster, health: Health): string {
  const findings = health.findings.toSorted(
    (a, b) => Number(b.severity === "critical") - Number(a.severity === "critical"),
  );
  // Faults have their own notice, and are mentioned only if nothing else explains the colour.
  const [worst] = findings;
  const shown = findings.filter(({ isFault }) => !isFault);
  if (worst && worst.severity !== shown[0]?.severity) shown.unshift(worst);
  const summaries = shown.slice(0, MAX_FINDINGS).map(({ summary }) => summary);
  if (shown.length > MAX_FINDINGS)
    summaries.push(`There are ${findings.length} problems in total.`);
  if (summaries.length > 0) return summaries.join(" ");
  if (brokers.length === 0) return "The quorum is ready. No broker has registered.";
  return quorum.live === null
    ? "All brokers and partitions are healthy at this offset."
    : "The cluster is healthy.";
}

function HealthVerdict({ health, ...cluster }: Cluster & { health: Health }) {
  const { quorum, counts } = cluster;
  const sentences = sentencesOf(statementOf(cluster, health));
  const details = sentences.slice(HEADLINE_SENTENCES).join(" ");
  return (
    <Verdict tone={TONES[health.verdict]} title={sentences.slice(0, HEADLINE_SENTENCES).join(" ")}>
      {details !== "" && (
        <p>
          <Prose text={details} />
        </p>
      )}
      {counts.offline_partitions > 0 && <OfflineExample />}
      {quorum.leaderId !== undefined && (
        <p class="leader">
          <b>Controller {quorum.leaderId}</b> is the active controller in epoch {quorum.epoch}
          {quorum.sinceMs !== undefined && (
            <>
              , since <Time ms={quorum.sinceMs} isFull />
            </>
          )}
          .
        </p>
      )}
    </Verdict>
  );
}

function OfflineExample() {
  const { value } = useQuery([], async (read) => {
    const {
      rows: [first],
    } = await firstRows(api().partitions.listByState("offline", { ...read, pageSize: 1 }), 1);
    if (first === undefined) return null;
    const { topic_name: topic, partition_id: partition } = first;
    const rows = await loadLeaderChange(topic, partition, { ...read, pageSize: 3 });
    const disks = replicaDiskSentences(first).join(" ");
    return { topic, partition, disks, reason: explainLeader(rows).step?.reasons[0] };
  });
  return value?.reason || value?.disks ? (
    <p>
      <PartitionLink topic={value.topic} partition={value.partition} /> lost its leader
      {value.reason && ` because ${value.reason.text}`}.
      {value.disks && <Prose text={` ${value.disks}`} />}
    </p>
  ) : null;
}

function Counts({ counts }: { counts: KafkaClusterCounts }) {
  return (
    <nav class="tiles" aria-label="Partitions">
      <a href={href("/topics")} class={counts.is_partial ? "zero" : undefined}>
        <b>{counts.is_partial ? "counting…" : grouped(counts.partitions)}</b> Partitions
        {!counts.is_partial && ` in ${counted(counts.topics, "topic")}`}
      </a>
      {PARTITION_STATES.map(({ state, title, tone }) => {
        const count = counts[`${state}_partitions`];
        return (
          <a key={state} href={href("/topics", { state })} class={count ? tone : "zero"}>
            <b>
              {count === null ? "…" : grouped(count)}
              {count !== null && count > 0 && <Mark tone={tone} />}
            </b>{" "}
            {title}
          </a>
        );
      })}
    </nav>
  );
}
