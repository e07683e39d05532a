/** The metadata log, newest first: as sentences or as records. */

import type { LogFilter } from "../../client/quorate-client.ts";
import { parseBrokerId } from "../../client/sentences/words.ts";
import { Commands, curl, quorate, quoted } from "../parts/commands.tsx";
import { EventList, isEventInUse, RecordList } from "../parts/event-list.tsx";
import { Refusal, Search, Select } from "../parts/fields.tsx";
import { Empty, Heading, Tabs } from "../parts/layout.tsx";
import { Loaded } from "../parts/loaded.tsx";
import { topicNameOf, topicNameProblem } from "../state/input.ts";
import { here, href, integerParam, navigate, param, showTop } from "../state/location.ts";
import { type EventPage, endOffsetOf, useEvents } from "../state/log-window.ts";
import { zoneName } from "../state/moment.ts";
import { PAGE_ROWS, useQuery } from "../state/query.ts";
import { api } from "../state/session.ts";

const RECORD_TYPES = {
  "All record types": "",
  "Controller elections": "LEADER_CHANGE",
  "Voters and controllers":
    "KRAFT_VERSION,KRAFT_VOTERS,REGISTER_CONTROLLER_RECORD,UNREGISTER_CONTROLLER_RECORD",
  "Broker registrations":
    "REGISTER_BROKER_RECORD,BROKER_REGISTRATION_CHANGE_RECORD,UNREGISTER_BROKER_RECORD,BROKER_MAINTENANCE_RECORD",
  "Topics created or deleted": "TOPIC_RECORD,REMOVE_TOPIC_RECORD",
  "Partition changes": "PARTITION_CHANGE_RECORD",
  "Configs, quotas, features": "CONFIG_RECORD,CLIENT_QUOTA_RECORD,FEATURE_LEVEL_RECORD",
  "ACLs and access tokens":
    "ACCESS_CONTROL_ENTRY_RECORD,REMOVE_ACCESS_CONTROL_ENTRY_RECORD,ACCESS_TOKEN_RECORD,REMOVE_ACCESS_TOKEN_RECORD",
};
const PAGE_EVENTS = 50;
const TOP_PX = 200;

interface ViewProps {
  filter: LogFilter;
  before: number | undefined;
}

/** Reads the filters in the URL. If `problem` is set, they must not be used. */
function readFilter(): { filter: LogFilter; problem: string | null } {
  const topic = topicNameOf(param("topic") ?? "");
  const brokerText = param("broker")?.trim() ?? "";
  const broker = parseBrokerId(brokerText);
  // We need not validate these, because the gateway refuses unknown types.
  const types = param("type")?.split(",") as LogFilter["types"];
  const problem =
    brokerText !== "" && broker === undefined
      ? `Cannot read "${brokerText}". Enter one broker ID, such as 12.`
      : topicNameProblem(topic);
  return { filter: { topic: topic || undefined, broker, types }, problem };
}

export function LogScreen() {
  const { filter, problem } = readFilter();
  const before = integerParam("before");
  const options = Object.entries({ topic: filter.topic, broker: filter.broker, type: filter.types })
    .map(([name, value]) => (value === undefined ? "" : ` --${name} ${quoted(String(value))}`))
    .join("");
  const View = param("view") === "records" ? Records : Events;
  return (
    <>
      <Heading
        title="Metadata log"
        about={`Every change of the cluster, newest first. Times are in ${zoneName()}.`}
      >
        <Search name="topic" label="Exact topic name" />
        <Search name="broker" label="Broker id" />
        <Select
          name="type"
          label="Record types"
          options={Object.entries(RECORD_TYPES).map(([title, types]) => [types, title])}
          resets={{ before: undefined }}
        />
      </Heading>
      <Tabs
        name="view"
        tabs={[
          [undefined, "Events"],
          ["records", "Records"],
        ]}
      />
      <Refusal reason={problem} />
      {problem === null && options !== "" && (
        <p class="note">
          Only matching records are shown and counted.{" "}
          <a href={href("/log", { view: param("view") })}>Clear the filters</a>
        </p>
      )}
      {before !== undefined && (
        <p class="note">
          Below offset {endOffsetOf(before)}.{" "}
          <a href={here({ before: undefined })}>Back to the newest</a>
        </p>
      )}
      {problem === null && <View filter={filter} before={before} />}
      <Commands
        tasks={{
          "Follow the log": [quorate(`log --follow${options}`)],
          "Read records": [quorate(`log --records${options}`), curl("GET", "/log")],
        }}
      />
    </>
  );
}

function Events(props: ViewProps) {
  const query = useEvents({
    ...props,
    size: PAGE_EVENTS,
    isHeld: () => scrollY > TOP_PX || isEventInUse(),
  });
  const resume = (): void => {
    navigate(here({ open: undefined }), "replace");
    showTop();
  };
  return (
    <Loaded query={query}>
      {(page) => (
        <>
          {page.isPaused && (
            <button type="button" class="primary floating" onClick={resume}>
              Paused while you read. Show newer events
            </button>
          )}
          <EventList page={page} />
          {page.isSearching ? (
            <p class="note">Reading older records…</p>
          ) : (
            <PageEnd {...page} isEmpty={page.events.length === 0} />
          )}
        </>
      )}
    </Loaded>
  );
}

function Records({ filter, before }: ViewProps) {
  const query = useQuery(
    [filter, before],
    ({ signal }) =>
      api().log.read({ ...filter, before: endOffsetOf(before), maxRecords: PAGE_ROWS, signal }),
    { pauseMs: 1000 },
  );
  return (
    <Loaded query={query}>
      {({ value: { data, next_offset: next, log_start_offset: start } }) => (
        <>
          <RecordList records={data} />
          <PageEnd
            olderOffset={next > start ? next : null}
            logStartOffset={start}
            isEmpty={data.length === 0}
          />
        </>
      )}
    </Loaded>
  );
}

function PageEnd({
  olderOffset,
  logStartOffset,
  isEmpty,
}: Pick<EventPage, "olderOffset" | "logStartOffset"> & { isEmpty: boolean }) {
  const isFiltered = Object.values(readFilter().filter).some((value) => value !== undefined);
  const none = isFiltered ? "No record matches" : "There is no record to show";
  return (
    <>
      {isEmpty && (
        <Empty
          title={olderOffset === null ? `${none}.` : `${none} back to offset ${olderOffset}.`}
        />
      )}
      {olderOffset === null ? (
        <p class="note">
          The log starts at offset {logStartOffset}.
          {logStartOffset > 0 && " A snapshot has replaced the older records."}
        </p>
      ) : (
        <p class="more">
          <a class="button" href={here({ before: olderOffset })} onClick={showTop}>
            Older
          </a>
        </p>
      )}
    </>
  );
}
