/** The history of a partition, broker or topic: each change with the chain of its causes. */

import type { Listing } from "../../client/calls/listing.ts";
import type { HistoryEntry, KafkaHistory } from "../../client/quorate-client.ts";
import { explainHistory, explainLeader, type HistoryStep } from "../../client/sentences/history.ts";
import { counted } from "../../client/sentences/words.ts";
import { whenActive } from "../state/activity.ts";
import { here, href, integerParam, path } from "../state/location.ts";
import { MAX_ROWS, type Query, type Read, type Rows, useQuery } from "../state/query.ts";
import { api } from "../state/session.ts";
import { focusLastRow, Section } from "./layout.tsx";
import { Loaded } from "./loaded.tsx";
import { BrokerLink, EventColumns, Mark, Time, TravelLinks } from "./text.tsx";

type History = Rows<HistoryEntry> & { readonly oldestOffset: number };

const PAGE_STEPS = 20;
const BASES = {
  recorded: "The metadata log states this cause.",
  inferred: "The log states no cause. This one follows from the change and Kafka's rules.",
};

/** Loads the newest changes, as many as the URL asks for. */
export function useHistory(
  list: (options: Read & { pageSize: number }) => Listing<KafkaHistory>,
): Query<History> {
  const limit = Math.min(integerParam("steps") || PAGE_STEPS, MAX_ROWS);
  return useQuery<History>([limit], async (read) => {
    let history: History = { rows: [], hasMore: false, oldestOffset: 0 };
    for await (const { value } of list({ ...read, pageSize: PAGE_STEPS }).pages()) {
      history = {
        rows: [...history.rows, ...value.data],
        hasMore: value.metadata.next !== null,
        oldestOffset: value.oldest_offset,
      };
      if (history.rows.length >= limit) break;
    }
    return history;
  });
}

/** Reads a partition's history back to the last change of its leader, as `quorate why` does. */
export async function loadLeaderChange(
  topic: string,
  index: number,
  options: Read & { readonly pageSize?: number },
): Promise<readonly HistoryEntry[]> {
  for await (const { value } of api().history.ofPartition(topic, index, options).pages()) {
    if (explainLeader(value.data).step !== null) return value.data;
    await whenActive(options.signal);
  }
  return [];
}

export function HistorySection({ query }: { query: Query<History> }) {
  return (
    <Section title="History" aside="Newest first">
      <Loaded query={query}>
        {({ rows, hasMore, oldestOffset }) => {
          const steps = explainHistory(rows);
          const isComplete = rows
            .at(-1)
            ?.changes.some(({ change, after }) => change === "ADDED" && after?.type !== "CONFIG");
          return (
            <>
              {steps.length > 0 && <EventColumns title="Change and cause" />}
              <ol class="events history">
                {steps.map((step) => (
                  <Step key={step.offset} step={step} />
                ))}
              </ol>
              {hasMore && rows.length < MAX_ROWS && (
                <p class="more">
                  <a
                    class="button"
                    href={here({ steps: rows.length + PAGE_STEPS })}
                    onClick={focusLastRow}
                  >
                    Show older changes
                  </a>
                </p>
              )}
              {hasMore && rows.length >= MAX_ROWS && (
                <p class="note">Older changes are not shown. Go back in time to see them.</p>
              )}
              {!hasMore && !isComplete && (
                <p class="note">
                  No {rows.length > 0 && "other "}change since offset {oldestOffset}, where the kept
                  history begins.
                </p>
              )}
            </>
          );
        }}
      </Loaded>
    </Section>
  );
}

function Step({ step }: { step: HistoryStep }) {
  const { offset, beforeOffset, timestampMs, brokerId, otherPartitions } = step;
  const broker = `broker ${brokerId} `;
  return (
    <li>
      {timestampMs === null ? (
        <span class="muted" title="This batch is no longer in the log.">
          no time
        </span>
      ) : (
        <Time ms={timestampMs} />
      )}
      <a
        class="offset"
        href={href(path.value, { at: offset })}
        title={`Show this page at offset ${offset}`}
      >
        {offset}
      </a>
      <Mark tone={step.severity} />
      <div class="sentence">
        <p class="change">{step.text}</p>
        {step.reasons.map(({ text, basis }) => (
          <p class="reason" key={text}>
            because{" "}
            {brokerId !== null && text.startsWith(broker) ? (
              <>
                <BrokerLink id={brokerId} /> {text.slice(broker.length)}
              </>
            ) : (
              text
            )}{" "}
            <span class={`tag ${basis}`} title={BASES[basis]}>
              {basis}
            </span>
          </p>
        ))}
        {otherPartitions > 0 && (
          <p class="related muted">
            The same batch also changed {counted(otherPartitions, "partition")}.
          </p>
        )}
      </div>
      <div class="actions">
        {beforeOffset !== null && <TravelLinks path={path.value} from={beforeOffset} to={offset} />}
      </div>
    </li>
  );
}
