/** Shows a broker's state, or how to add the first broker to an empty cluster. */

import type { KafkaBroker } from "../../client/quorate-client.ts";
import { brokerStateWithDisks } from "../../client/sentences/disks.ts";
import { duration } from "../../client/sentences/words.ts";
import { atOffset } from "../state/location.ts";
import { clusterId } from "../state/session.ts";
import { isStale } from "../state/voters.ts";
import { Command, demoCommand, quoted } from "./commands.tsx";
import { Empty } from "./layout.tsx";
import { State } from "./text.tsx";

/** Brokers send a heartbeat every 2 s, and replicas fetch more often. */
const RECENT_MS = 3000;

export function ageText(ageMs: number | null | undefined): string {
  if (ageMs === null || ageMs === undefined || isStale.value) return "unknown";
  return ageMs < RECENT_MS ? "just now" : `${duration(ageMs)} ago`;
}

export function BrokerState({ broker }: { broker: KafkaBroker }) {
  const state = brokerStateWithDisks(broker);
  return <State tone={state === "active" ? "info" : "warning"}>{state}</State>;
}

export function JoinCommands() {
  const id = quoted(clusterId.value ?? "");
  return (
    <>
      <Command
        label="Start a broker with the server.properties from Quorate. npm start writes that file to .wrangler/state, and other commands print it"
        text={`kafka-storage.sh format --cluster-id${/^'?-/.test(id) ? "=" : " "}${id} --config server.properties\nkafka-server-start.sh server.properties`}
      />
      <Command
        label="Without Java: stop this quorum and start one with simulated brokers, in a clone"
        text={demoCommand()}
      />
    </>
  );
}

export function NoBrokers() {
  if (atOffset.value !== undefined)
    return <Empty title="No broker is registered at this offset." />;
  return (
    <Empty title="Join the first broker">
      <JoinCommands />
    </Empty>
  );
}
