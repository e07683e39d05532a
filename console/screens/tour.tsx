/** A guided exercise. Each step has a command, and is done when the log contains its event. */

import type { Signal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useMemo } from "preact/hooks";
import type { KafkaSnapshotList } from "../../client/quorate-client.ts";
import type { LogEvent } from "../../client/sentences/events.ts";
import { JoinCommands } from "../parts/broker-state.tsx";
import { Command, curl, quorate, Setup } from "../parts/commands.tsx";
import { ExplainLinks } from "../parts/event-list.tsx";
import { Empty, Heading } from "../parts/layout.tsx";
import { Loaded } from "../parts/loaded.tsx";
import { SnapshotTable, useSnapshots } from "../parts/snapshots.tsx";
import { Time, TravelLinks } from "../parts/text.tsx";
import { quickCounts } from "../state/counts.ts";
import { atOffset, baseUrl, hasRegistry, href, logHref } from "../state/location.ts";
import { endOffsetOf, useEvents } from "../state/log-window.ts";
import { stored } from "../state/preferences.ts";
import { type Read, useQuery } from "../state/query.ts";
import { api, clusterId } from "../state/session.ts";
import { follower, members } from "../state/voters.ts";

/** The tour stops nodes, so it is disabled for larger clusters, which are probably in real use. */
const MAX_TOPICS = 100;
const SEARCHED_EVENTS = 500;
const FAILURES = ["session-expired", "connections-closed", "crash-reported", "hold-ended"];
const DONE_EARLIER = "Done earlier.";

interface Step {
  readonly title: string;
  readonly about: string;
  readonly commands: ComponentChildren;
  /** What the log shows once the step is done. */
  readonly result: ComponentChildren;
}

/**
 * Loads what the events do not tell. The metadata shows some steps even after the log is cleaned.
 */
async function loadState(read: Read) {
  const [counts, notes, topics] = await Promise.all([
    quickCounts(read),
    api().log.read({
      types: ["NO_OP_RECORD"],
      before: endOffsetOf(),
      maxRecords: SEARCHED_EVENTS,
      signal: read.signal,
    }),
    api()
      .topics.list({ ...read, prefix: "tour", pageSize: 1 })
      .first(),
  ]);
  const hasTopic = topics.value.data[0]?.topic_name === "tour";
  const configs = hasTopic ? await api().topicConfigs.list("tour", read).all() : [];
  const hasConfig = configs.some(({ source }) => source === "DYNAMIC_TOPIC_CONFIG");
  const transfer = notes.value.data.find(({ cause }) => cause?.request === "TransferLeadership");
  return {
    transferOffset: transfer?.offset ?? Number.POSITIVE_INFINITY,
    topics: counts.topics,
    hasBroker: counts.active_brokers > 0,
    hasTopic,
    hasConfig,
  };
}

type TourState = Awaited<ReturnType<typeof loadState>>;

/** `events` are newest first. */
function stepsOf(events: readonly LogEvent[], state: TourState): Step[] {
  const seen = (event: LogEvent | undefined) => event && <Seen event={event} />;
  const joined = events.filter(({ brokerAction }) => brokerAction === "unfenced");
  const ofTopic = (action: "created" | "configured") =>
    events.find(({ topic, topicAction }) => topic === "tour" && topicAction === action);
  const fenced = events.find(({ brokerAction }) => FAILURES.includes(brokerAction ?? ""));
  const elections = events.filter(({ kind }) => kind === "election");
  // A restart leads to an election with the same reason, so look for the request before it.
  const transfer = elections.findLast(({ firstOffset }) => firstOffset > state.transferOffset);
  return [
    {
      title: "Find the active controller",
      about:
        "The voters elect a leader, and the first record of its epoch says so. Only the leader appends to the log.",
      commands: <Command text={curl("GET", "/quorum")} />,
      result: seen(elections[0]) ?? <a href={href("/")}>The first screen names it.</a>,
    },
    {
      title: "Join a broker",
      about:
        "A broker registers, fetches the log as an observer, and is unfenced when it has caught up.",
      commands: <JoinCommands />,
      result: seen(joined.at(-1)) ?? (state.hasBroker && DONE_EARLIER),
    },
    {
      title: "Create a topic",
      about:
        "The controller writes a TOPIC_RECORD and three PARTITION_RECORDs in one atomic batch.",
      commands: (
        <Command text={curl("POST", "/topics", { topic_name: "tour", partitions_count: 3 })} />
      ),
      result: seen(ofTopic("created")) ?? (state.hasTopic && DONE_EARLIER),
    },
    {
      title: "Change a config",
      about:
        "The controller calls no broker. Each broker finds the CONFIG_RECORD in its next fetch.",
      commands: (
        <Command text={curl("PUT", "/topics/tour/configs/retention.ms", { value: "3600000" })} />
      ),
      result: seen(ofTopic("configured")) ?? (state.hasConfig && DONE_EARLIER),
    },
    {
      title: "Lose a broker",
      about:
        "After the session timeout the controller fences the broker and elects leaders from the ISRs. Partitions without another replica go offline.",
      commands: <DemoCommand label="End a real broker with kill -9" action="silence" />,
      result: seen(fenced),
    },
    {
      title: "Bring it back",
      about:
        "The broker is unfenced and rejoins its ISRs. The next leader balance returns its leaderships.",
      commands: <DemoCommand label="Start a real broker again" action="revive" />,
      result: seen(fenced && joined.find(({ firstOffset }) => firstOffset > fenced.lastOffset)),
    },
    {
      title: "Replace the active controller",
      about:
        "The voters elect a leader in a higher epoch. It has every committed record, so no metadata is lost.",
      commands: <TransferCommand />,
      result: seen(transfer),
    },
  ];
}

/** The command finds the demo of `npm start` by itself, but not that of `quorate start`. */
function DemoCommand({ label, action }: { label: string; action: "silence" | "revive" }) {
  return (
    <Command
      label={`${label}. In the demo, run${hasRegistry ? "" : " this, with the demo's --data if it has one"}`}
      text={`quorate demo ${action} 12`}
    />
  );
}

function TransferCommand() {
  const voter = members.value?.data.find(({ state }) => state?.role === "follower");
  if (voter === undefined) return <p>This step needs a second controller that is running.</p>;
  return (
    <Command
      label="Transfer the leadership to a voter that is not the leader, for example"
      text={quorate(`voter lead ${voter.controller_id}`)}
    />
  );
}

function snapshotSteps(events: readonly LogEvent[], list: KafkaSnapshotList | undefined): Step[] {
  const count = list?.data.length ?? 0;
  // Without new records, the controller would return the same snapshot again.
  const needsChange = (events[0]?.lastOffset ?? 0) < (list?.data[0]?.end_offset ?? 0);
  return [
    {
      title: "Compare two snapshots",
      about:
        "A snapshot holds the complete metadata at one offset. A new broker loads it instead of all earlier records.",
      commands: needsChange ? (
        <DemoCommand
          label="The second snapshot needs a change. Stop a broker, and wait here until it is fenced"
          action="silence"
        />
      ) : (
        <Command
          label={`Create the ${count === 0 ? "first" : "second"} snapshot`}
          text={curl("POST", "/snapshots")}
        />
      ),
      result: list && count >= 2 && <SnapshotTable list={list} />,
    },
    {
      title: "Clean the log",
      about:
        "When log and snapshots exceed their retention, the oldest snapshot is deleted with the records before the next one. That also removes the events of this tour.",
      commands: (
        <>
          <Command
            label="Stop the demo with Ctrl-C. Run the same command again, and add this option for a tiny retention. It lasts until you delete the demo's data folder"
            text="--property metadata.max.retention.bytes=1"
          />
          <Command
            label="Each controller has its own snapshots, so create one on the new leader"
            text={curl("POST", "/snapshots")}
          />
        </>
      ),
      result: list && list.log_start_offset > 0 && (
        <p>
          <a href={href("/log")}>The log</a> now starts at offset {list.log_start_offset}.
        </p>
      ),
    },
  ];
}

/**
 * Remembers finished steps in the browser, because the tour's last step removes their records from
 * the log.
 */
function remembered(steps: Step[], kept: Signal<string>): Step[] {
  if (atOffset.value !== undefined) return steps;
  const earlier = kept.peek().split(",");
  const all = steps.map((step) =>
    !step.result && earlier.includes(step.title) ? { ...step, result: DONE_EARLIER } : step,
  );
  kept.value = all.flatMap(({ title, result }) => (result ? title : [])).join();
  return all;
}

function Seen({ event }: { event: LogEvent }) {
  return (
    <>
      <p>
        <Time ms={event.timestampMs} /> {event.text}
      </p>
      <p class="related">
        <a href={logHref(event.lastOffset, { open: event.firstOffset })}>Records</a>
        <TravelLinks path="/" from={event.firstOffset - 1} to={event.lastOffset} />
      </p>
      <ExplainLinks event={event} />
    </>
  );
}

export function TourScreen() {
  const query = useQuery([], loadState);
  return (
    <div class="prose">
      <Heading
        title="A tour of KRaft"
        about="Run each command in a terminal. A step is ticked when its records reach the log."
      />
      <Setup />
      <Loaded query={query}>
        {(state) =>
          state.topics > MAX_TOPICS || follower.value !== undefined ? (
            <Empty
              title={`The tour is off for ${follower.value ? "a read replica" : `clusters with more than ${MAX_TOPICS} topics`}.`}
            >
              <Command
                label="It stops brokers and controllers. Take it in a clone of Quorate"
                text="npm start -- --demo"
              />
            </Empty>
          ) : (
            <Steps state={state} />
          )
        }
      </Loaded>
    </div>
  );
}

function Steps({ state }: { state: TourState }) {
  const kept = useMemo(() => stored("localStorage", `tour ${baseUrl} ${clusterId.value}`), []);
  const snapshots = useSnapshots();
  const query = useEvents({ size: SEARCHED_EVENTS });
  return (
    <Loaded query={{ ...query, isLoading: query.isLoading || snapshots.isLoading }}>
      {({ events }) => {
        // The page still has the events that were cleaned after it had read them.
        const logStart = snapshots.value?.log_start_offset ?? 0;
        const inLog = events.filter(({ firstOffset }) => firstOffset >= logStart);
        const steps = remembered(
          [...stepsOf(inLog, state), ...snapshotSteps(inLog, snapshots.value)],
          kept,
        );
        const next = steps.find(({ result }) => !result);
        const done = steps.filter(({ result }) => result).length;
        return (
          <>
            <p class="row" role="status">
              <progress max={steps.length} value={done} aria-label="Steps done" /> {done} of{" "}
              {steps.length} steps done
            </p>
            <ol class="tour">
              {steps.map((step, index) => (
                <li
                  key={step.title}
                  class={step.result ? "done" : undefined}
                  aria-current={step === next && "step"}
                >
                  <span
                    class="step"
                    role="img"
                    aria-label={step.result ? "done" : `step ${index + 1}`}
                  >
                    {step.result ? "✓" : index + 1}
                  </span>
                  <div>
                    <h2>{step.title}</h2>
                    <p class="muted">{step.about}</p>
                    {step.result ? <div class="seen">{step.result}</div> : step.commands}
                    {step === next && (
                      <p class="note">
                        {atOffset.value === undefined
                          ? "Waiting for this step. If nothing happens within 15 s of the command, look for an error in its output."
                          : "Go back to live to see this step complete."}
                      </p>
                    )}
                  </div>
                </li>
              ))}
            </ol>
          </>
        );
      }}
    </Loaded>
  );
}
