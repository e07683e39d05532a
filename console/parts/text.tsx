/** Inline elements: times, marks of severity, and links to brokers and partitions. */

import type { ComponentChildren } from "preact";
import type { Severity } from "../../client/sentences/words.ts";
import { hasRegistry, href, isLocalTime, LIST_PATH, topicPath } from "../state/location.ts";
import { dateTime, oldestOffset, shownDay, zoneName } from "../state/moment.ts";

export type Tone = Severity | "good";

export function Time({ ms, isFull = false }: { ms: number; isFull?: boolean }) {
  const full = `${dateTime(ms)} ${zoneName()}`;
  return (
    <time dateTime={new Date(ms).toISOString()} title={full}>
      {isFull ? full : dateTime(ms).replace(`${shownDay.value} `, "")}
    </time>
  );
}

/** The column heads of a list of events. */
export function EventColumns({ title }: { title: string }) {
  return (
    <div class="event-columns" aria-hidden="true">
      <span>Time ({isLocalTime.value ? "local" : "UTC"})</span>
      <span class="number">Offset</span>
      <span />
      <span>{title}</span>
    </div>
  );
}

/** A shape for each tone, so that colour is never the only signal. */
export function Mark({ tone }: { tone: Tone }) {
  return tone === "info" ? (
    <span class="mark" />
  ) : (
    <span class={`mark ${tone}`} role="img" aria-label={tone} />
  );
}

/** A state in words, with a mark if something is wrong. */
export function State({ tone, children }: { tone: Tone; children: ComponentChildren }) {
  return (
    <span class={`state ${tone}`}>
      {tone !== "info" && <Mark tone={tone} />}
      {children}
    </span>
  );
}

export function OffsetLink({ offset }: { offset: number }) {
  if (offset < oldestOffset.value) return <span class="offset">{offset}</span>;
  return (
    <a
      class="offset"
      href={href("/", { at: offset })}
      title={`Show the cluster at offset ${offset}`}
    >
      {offset}
    </a>
  );
}

/** Links to the list of clusters. Renders nothing on a host without a registry. */
export function ListLink() {
  if (!hasRegistry) return null;
  return (
    <p>
      <a href={LIST_PATH} target="_self">
        All clusters of this deployment
      </a>
    </p>
  );
}

export function BrokerLink({ id }: { id: number }) {
  return <a href={href(`/brokers/${id}`)}>broker {id}</a>;
}

interface PartitionLinkProps {
  topic: string;
  partition: number;
  /** The offset of the change to explain. By default, the link keeps the moment of this page. */
  at?: number;
}

export function PartitionLink({ topic, partition, at = -1 }: PartitionLinkProps) {
  return (
    <a href={href(topicPath(topic, partition), at < oldestOffset.value ? {} : { at })}>
      {topic}/{partition}
    </a>
  );
}

/** Links to a screen just before a change, and to the difference that the change has made. */
export function TravelLinks({ path, from, to }: { path: string; from: number; to: number }) {
  if (from < oldestOffset.value) return null;
  return (
    <>
      <a
        href={href(path, { at: from })}
        title={`Go back to offset ${from}, before the first record of this change`}
      >
        State before
      </a>
      <a href={href("/compare", { from, to })} title={`Compare offsets ${from} and ${to}`}>
        Diff
      </a>
    </>
  );
}
