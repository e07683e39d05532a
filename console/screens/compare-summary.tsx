/**
 * What Compare shows above the differences: the counts at both offsets, and the failures between
 * them.
 */

import type { KafkaClusterCounts } from "../../client/quorate-client.ts";
import { grouped } from "../../client/sentences/words.ts";
import { Facts, Section } from "../parts/layout.tsx";
import { Loaded } from "../parts/loaded.tsx";
import { OffsetLink, State, Time } from "../parts/text.tsx";
import { quickCounts, withTotals } from "../state/counts.ts";
import { here, logHref, param } from "../state/location.ts";
import { loadMarks } from "../state/marks.ts";
import { useQuery } from "../state/query.ts";

interface Range {
  from: number;
  to: number;
}

const FIRST_INCIDENTS = 10;
/** Each entry has a title, a field of the counts, and the tone to use if that count is above 0. */
const TOTALS = [
  ["Active brokers", "active_brokers", "info"],
  ["Fenced brokers", "fenced_brokers", "warning"],
  ["Topics", "topics", "info"],
  ["Partitions", "partitions", "info"],
  ["Offline", "offline_partitions", "critical"],
  ["Under-replicated", "under_replicated_partitions", "warning"],
] as const;

function useCountsAt(atOffset: number) {
  return useQuery<{ counts: KafkaClusterCounts }>(
    [atOffset],
    async ({ signal }, show) => {
      const read = { atOffset, signal };
      return withTotals({ counts: await quickCounts(read) }, read, show);
    },
    { reloadOn: "never" },
  );
}

/** Shows the counts at both offsets. They are complete even if the list of differences is not. */
export function Totals({ from, to }: Range) {
  const sides = [useCountsAt(from), useCountsAt(to)];
  const [before, after] = sides.map(({ value }) => value?.counts);
  const facts = TOTALS.map(([title, name, tone]) => {
    if (before === undefined || after === undefined) return [title, "–"];
    if ((name === "topics" || name === "partitions") && (before.is_partial || after.is_partial))
      return [title, "counting…"];
    const count = <State tone={after[name] > 0 ? tone : "info"}>{grouped(after[name])}</State>;
    if (before[name] === after[name]) return [title, count];
    return [
      title,
      <span key={name}>
        <del>{grouped(before[name])}</del> → <ins>{count}</ins>
      </span>,
    ];
  });
  const failed = sides.find(({ error }) => error !== undefined);
  return (
    <div class="more" aria-busy={sides.some(({ isLoading }) => isLoading)}>
      {failed && <Loaded query={failed}>{() => null}</Loaded>}
      <Facts facts={Object.fromEntries(facts)} />
    </div>
  );
}

/**
 * Lists the fencings and elections in the range. The differences alone can hide a failure, if the
 * broker has since returned or did not exist at `from`. `from` must be the lower offset.
 */
export function Incidents({ from, to }: Range) {
  const query = useQuery([from, to], ({ signal }) => loadMarks(from, { atOffset: to, signal }), {
    reloadOn: "never",
  });
  if (query.value === undefined && query.error === undefined) return <div aria-busy="true" />;
  return (
    <Loaded query={query}>
      {({ rows, cutOffset }) => {
        const shown = param("incidents") === undefined ? rows.slice(0, FIRST_INCIDENTS) : rows;
        if (rows.length === 0 && cutOffset === 0) return null;
        return (
          <Section title="Fencings and elections in between">
            <ol class="events">
              {shown.map(({ offset, timestampMs, style, text }) => (
                <li key={offset}>
                  {timestampMs === undefined ? <span /> : <Time ms={timestampMs} />}
                  <OffsetLink offset={offset} />
                  <span class={`mark ${style}`} />
                  <p class="sentence">{text}</p>
                  <div class="actions">
                    <a href={logHref(offset)}>Show in the log</a>
                  </div>
                </li>
              ))}
            </ol>
            {shown.length < rows.length && (
              <p class="note">
                These are the last {shown.length}.{" "}
                <a href={here({ incidents: "all" })}>Show all {grouped(rows.length)}</a>
              </p>
            )}
            {cutOffset > 0 && (
              <p class="note">
                The search stopped at offset {cutOffset}.{" "}
                <a href={here({ from, to: cutOffset })}>Compare up to there</a> to see earlier ones.
              </p>
            )}
          </Section>
        );
      }}
    </Loaded>
  );
}
