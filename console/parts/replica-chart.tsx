/** A bar chart of each broker's replicas and leaders, grouped by rack and drawn to one scale. */

import { sleep } from "../../client/http/backoff.ts";
import type { KafkaReplicaCounts } from "../../client/quorate-client.ts";
import { counted, grouped } from "../../client/sentences/words.ts";
import { quickCounts } from "../state/counts.ts";
import { here, param } from "../state/location.ts";
import { useQuery } from "../state/query.ts";
import { api } from "../state/session.ts";
import { Section } from "./layout.tsx";
import { Loaded } from "./loaded.tsx";
import { BrokerLink, State } from "./text.tsx";

type BrokerCounts = KafkaReplicaCounts["brokers"][number];

/**
 * The controller has to read every partition for this chart. Above this size, we load it only when
 * the user asks. The pause between reloads also grows with the cluster.
 */
const MAX_PARTITIONS_UNASKED = 20_000;
const PAUSE_MS_PER_REPLICA = 0.05;

/** Draws only the brokers in `brokerIds`. The sums of their racks include the other brokers. */
export function ReplicaChart({ brokerIds }: { brokerIds: readonly number[] }) {
  const isAsked = param("count") !== undefined;
  const query = useQuery<KafkaReplicaCounts | null>(
    [isAsked],
    async (read, show) => {
      const { is_partial: isPartial, partitions } = await quickCounts(read);
      if (!isAsked && (isPartial || partitions > MAX_PARTITIONS_UNASKED)) return null;
      const { value } = await api().brokers.countReplicas(read);
      show(value);
      await sleep(sum(value.brokers, "replicas") * PAUSE_MS_PER_REPLICA, read.signal);
      return value;
    },
    { pauseMs: 1000 },
  );
  return (
    <Section title="Replicas and leaders">
      <Loaded query={query}>
        {(counts) =>
          counts === null ? (
            <p class="row more">
              <a class="button" href={here({ count: 1 })}>
                Count them
              </a>
              <span class="muted">This reads all partitions, and can take some seconds.</span>
            </p>
          ) : (
            <Racks counts={counts} brokerIds={brokerIds} />
          )
        }
      </Loaded>
    </Section>
  );
}

function Racks({
  counts,
  brokerIds,
}: {
  counts: KafkaReplicaCounts;
  brokerIds: readonly number[];
}) {
  const shown = counts.brokers.filter((one) => brokerIds.includes(one.broker_id));
  const scale = Math.max(1, ...shown.map((one) => one.replicas));
  const racks = [...new Set(shown.map((one) => one.rack))].sort();
  return (
    <div class="racks">
      <p class="row muted" aria-hidden="true">
        <span>
          <i class="leading" /> leader
        </span>
        <span>
          <i class="following" /> follower
        </span>
        <span>
          <i class="copying" /> copying
        </span>
        <span>
          <i class="lagging" /> out of sync
        </span>
      </p>
      {racks.map((rack) => (
        <div key={rack}>
          <h3>
            {rack === null ? "No rack" : `Rack ${rack}`}{" "}
            <span class="muted">
              {countsText(counts.brokers.filter((one) => one.rack === rack))}
            </span>
          </h3>
          <ul>
            {shown
              .filter((one) => one.rack === rack)
              .map((one) => (
                <Bar key={one.broker_id} broker={one} scale={scale} />
              ))}
          </ul>
        </div>
      ))}
      {counts.rack_violations > 0 && (
        <p class="note">
          <State tone="warning">
            {counted(counts.rack_violations, "partition")} could be spread better over the racks.
          </State>{" "}
          A rebalance repairs that.
        </p>
      )}
    </div>
  );
}

function Bar({ broker, scale }: { broker: BrokerCounts; scale: number }) {
  const { replicas, leaders, out_of_sync_replicas: outOfSync, copying_replicas: copying } = broker;
  const lagging = outOfSync - copying;
  const width = (count: number) => ({ width: `${(100 * count) / scale}%` });
  return (
    <li>
      <BrokerLink id={broker.broker_id} />
      <span class="replica-bar">
        <i class="leading" style={width(leaders)} />
        <i class="following" style={width(replicas - leaders - outOfSync)} />
        <i class="copying" style={width(copying)} />
        <i class="lagging" style={width(lagging)} />
      </span>
      <span>
        {countsText([broker])}
        {copying > 0 && `, ${grouped(copying)} copying`}
        {lagging > 0 && `, ${grouped(lagging)} out of sync`}
      </span>
    </li>
  );
}

function countsText(brokers: readonly BrokerCounts[]): string {
  return `${counted(sum(brokers, "replicas"), "replica")}, ${counted(sum(brokers, "leaders"), "leader")}`;
}

function sum(brokers: readonly BrokerCounts[], field: "replicas" | "leaders"): number {
  return brokers.reduce((total, broker) => total + broker[field], 0);
}
