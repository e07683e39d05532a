/** Lists log events as sentences. Each row can be expanded to show its records. */

import { useComputed } from "@preact/signals";
import type { LogRecord } from "../../client/quorate-client.ts";
import type { LogEvent } from "../../client/sentences/events.ts";
import { noteOf } from "../../client/sentences/record-phrases.ts";
import { counted, grouped } from "../../client/sentences/words.ts";
import { here, href, integerParam, logHref, navigate, topicPath } from "../state/location.ts";
import type { EventPage } from "../state/log-window.ts";
import { oldestOffset } from "../state/moment.ts";
import { PAGE_ROWS, useQuery } from "../state/query.ts";
import { api } from "../state/session.ts";
import { Loaded } from "./loaded.tsx";
import {
  BrokerLink,
  EventColumns,
  Mark,
  OffsetLink,
  PartitionLink,
  Time,
  TravelLinks,
} from "./text.tsx";

/** Whether the user has opened a row or reached one with the keyboard. */
export function isEventInUse(): boolean {
  return document.querySelector(".events :is(:focus-visible, [aria-expanded=true])") !== null;
}

export function EventList({ page: { events, isOldestPartial } }: { page: EventPage }) {
  return (
    <>
      {events.length > 0 && <EventColumns title="Event" />}
      <ol class="events">
        {events.map((event) => (
          <EventRow
            key={event.firstOffset}
            event={event}
            isPartial={isOldestPartial && event === events.at(-1)}
          />
        ))}
      </ol>
    </>
  );
}

function EventRow({ event, isPartial }: { event: LogEvent; isPartial: boolean }) {
  const { firstOffset, lastOffset } = event;
  const isOpen = useComputed(() => integerParam("open") === firstOffset).value;
  return (
    <li>
      <Time ms={event.timestampMs} />
      <OffsetLink offset={lastOffset} />
      <Mark tone={event.severity} />
      <div class="sentence">
        <p>
          <Sentence event={event} />
          {isPartial && (
            <span class="muted">
              {" "}
              (or more: counted in the last {counted(event.recordCount, "record")})
            </span>
          )}
        </p>
        {event.partitionChanges > 1 && <ExplainLinks event={event} />}
      </div>
      <div class="actions">
        {!isPartial && <TravelLinks path="/" from={firstOffset - 1} to={lastOffset} />}
        <button
          type="button"
          class="link"
          aria-expanded={isOpen}
          onClick={() => navigate(here({ open: isOpen ? undefined : firstOffset }), "replace")}
        >
          Records
        </button>
      </div>
      {isOpen && <EventRecords event={event} />}
    </li>
  );
}

/** Links to the partitions as this event has left them, unless that state is no longer kept. */
export function ExplainLinks({ event }: { event: LogEvent }) {
  const { firstOffset, lastOffset, partitions, partitionChanges } = event;
  if (partitions.length === 0 || firstOffset <= oldestOffset.value) return null;
  return (
    <p class="related">
      <span class="muted">Explain:</span>
      {partitions.map((one) => (
        <PartitionLink key={`${one.topic}/${one.partition}`} {...one} at={lastOffset} />
      ))}
      {partitionChanges > partitions.length && (
        <a href={href("/compare", { from: firstOffset - 1, to: lastOffset, type: "PARTITION" })}>
          and {grouped(partitionChanges - partitions.length)} more
        </a>
      )}
    </p>
  );
}

/** The text, with links on the broker, topic and partition that the event is about. */
function Sentence({
  event: { text, brokerId, topic, topicAction, partitions, lastOffset },
}: {
  event: LogEvent;
}) {
  return (
    <>
      {text.split(/(^broker \d+|(?<=topic )[\w.-]+|(?<![\w.-])[\w.-]+\/\d+)/).map((part) => {
        if (brokerId !== null && part === `broker ${brokerId}`)
          return <BrokerLink key={part} id={brokerId} />;
        if (part === topic && topicAction !== "deleted")
          return (
            <a key={part} href={href(topicPath(part))}>
              {part}
            </a>
          );
        const named = partitions.find((one) => part === `${one.topic}/${one.partition}`);
        return named ? <PartitionLink key={part} {...named} at={lastOffset} /> : part;
      })}
    </>
  );
}

function EventRecords({ event: { firstOffset, lastOffset, recordCount } }: { event: LogEvent }) {
  const count = lastOffset - firstOffset + 1;
  const maxRecords = Math.min(count, PAGE_ROWS);
  const query = useQuery(
    [maxRecords],
    ({ signal }) => api().log.read({ offset: firstOffset, maxRecords, signal }),
    { reloadOn: "never" },
  );
  return (
    <div class="opened">
      {recordCount < count && (
        <p class="note">
          This is the whole change with its {counted(count, "record")}, of which the sentence above
          describes {grouped(recordCount)}.
        </p>
      )}
      <Loaded query={query}>{({ value }) => <RecordList records={value.data} />}</Loaded>
      {count > (query.value?.value.data.length ?? maxRecords) && (
        <p class="more">
          <a href={logHref(lastOffset, { view: "records" })}>
            Browse all {counted(count, "record")}
          </a>
        </p>
      )}
    </div>
  );
}

/** Records with the names and fields that kafka-dump-log prints. */
export function RecordList({ records }: { records: readonly LogRecord[] }) {
  return (
    <ol class="records">
      {records.map((record) => (
        <li key={record.offset}>
          <span class="offset muted">{record.offset}</span>
          <div>
            <p class="row">
              <code class="type">{record.type}</code>
              <Time ms={record.timestamp_ms} />
              {record.topic_name && <span>{record.topic_name}</span>}
              <em class="muted">{noteOf(record)}</em>
            </p>
            <code class="muted">{JSON.stringify(record.data)}</code>
          </div>
        </li>
      ))}
    </ol>
  );
}
