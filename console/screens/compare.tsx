/**
 * The Compare screen, which shows what differs between two points in the log. It loads the
 * differences page by page, and stops at a limit that the user can raise.
 */

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { sleep } from "../../client/http/backoff.ts";
import { verdictOf } from "../../client/http/verdict.ts";
import type { KafkaLogBatch, MetadataChange, MetadataItem } from "../../client/quorate-client.ts";
import { NOT_COMPARED } from "../../client/sentences/changes.ts";
import { counted, grouped } from "../../client/sentences/words.ts";
import { Command, Commands, curl, quorate, Setup } from "../parts/commands.tsx";
import { Refusal, Search, Select, submitting } from "../parts/fields.tsx";
import { Empty, Heading } from "../parts/layout.tsx";
import { Loaded } from "../parts/loaded.tsx";
import { SnapshotTable, useSnapshots } from "../parts/snapshots.tsx";
import { Time } from "../parts/text.tsx";
import { whenActive } from "../state/activity.ts";
import { clusterTimeMs } from "../state/clock.ts";
import { matchesSearch } from "../state/differences.ts";
import { atOffset, here, href, integerParam, logHref, navigate, param } from "../state/location.ts";
import {
  dateTime,
  findMoment,
  historyStart,
  momentOf,
  nearestBatch,
  olderStates,
  zoneName,
} from "../state/moment.ts";
import { isQuorumDown, type Read, useQuery } from "../state/query.ts";
import { api, newestOffset } from "../state/session.ts";
import { ChangeList, ITEM_TITLES } from "./change-list.tsx";
import { Incidents, Totals } from "./compare-summary.tsx";

interface Comparison {
  readonly from: KafkaLogBatch;
  readonly to: KafkaLogBatch;
  readonly changes: readonly MetadataChange[];
  readonly examined: number;
  readonly total: number;
  readonly progress: "starting" | "running" | "stopped" | "complete";
}

const HOUR_MS = 3_600_000;
const PRESETS = { "Last minute": "1m", "10 minutes": "10m", "1 hour": "1h", "24 hours": "1d" };
/**
 * The page size is the limit divided by this number. It starts small, so that the first rows appear
 * quickly, and grows when the user raises the limit.
 */
const PAGES_PER_LIMIT = 40;
const FIRST_PAUSE_MS = 200;
const FIRST_LIMIT = 2000;
const MAX_LIMIT = 50_000;

const changeLimit = (): number => Math.min(integerParam("limit") || FIRST_LIMIT, MAX_LIMIT);

/** If a moment is too old to compare, moves it forward to the start of the retained history. */
function readable(batch: KafkaLogBatch): KafkaLogBatch {
  return { ...batch, at_offset: Math.max(batch.at_offset, historyStart(batch)) };
}

/** Finds where a comparison ends. Before the history, it would claim that nothing differs. */
async function findEnd(text: string): Promise<KafkaLogBatch> {
  const moment = momentOf(text);
  const batch = await findMoment(moment);
  const startMs = batch.history_start_timestamp_ms ?? batch.timestamp_ms;
  const isOld =
    (moment.offset ?? Number.NaN) < historyStart(batch) ||
    (moment.timestampMs ?? startMs) < startMs;
  if (!isOld) return readable(batch);
  const problem =
    moment.offset === undefined
      ? `"${text}" is before the kept history, which begins at ${dateTime(startMs)} ${zoneName()}.`
      : `Offset ${moment.offset} is before the kept history, which begins at ${historyStart(batch)}.`;
  throw new RangeError(problem + olderStates(batch));
}

/**
 * Compares the moments in the URL's `from` and `to`. By default, `to` is the time bar's position,
 * and `from` is an hour earlier.
 */
async function compare(
  { atOffset: at, signal }: Read,
  show: (value: Comparison) => void,
): Promise<Comparison> {
  const start = param("from");
  const end = param("to") ?? String(at ?? "now");
  const type = param("type");
  const earlier = start === undefined ? undefined : momentOf(start, "start");
  const last = findEnd(end);
  const hourBefore = async (): Promise<KafkaLogBatch> => {
    const endMs = end === "now" ? clusterTimeMs() : (await last).timestamp_ms;
    return (await api().log.batch({ timestampMs: endMs - HOUR_MS })).value;
  };
  const first = (earlier === undefined ? hourBefore() : findMoment(earlier)).then(readable);
  const [from, to] = await Promise.all([first, last]);
  const types = type === undefined ? undefined : [type as MetadataItem["type"]];
  const total = Math.abs(to.at_offset - from.at_offset);
  let result: Comparison = { from, to, changes: [], examined: 0, total, progress: "starting" };
  // Show the range now, so that the totals and incidents load alongside the first page.
  show(result);
  for await (const { value } of api()
    .history.diff(from.at_offset, to.at_offset, {
      types,
      omitImplied: type === undefined,
      pageSize: Math.ceil(changeLimit() / PAGES_PER_LIMIT),
      signal,
    })
    .pages()) {
    const isFirstPage = result.progress === "starting";
    result = {
      ...result,
      changes: [...result.changes, ...value.data],
      examined: value.examined_records,
      progress: "running",
    };
    if (value.metadata.next === null) break;
    // Examined records count towards the limit too, because they cost the controller time even if
    // they produce no difference.
    if (Math.max(result.changes.length, types ? 0 : result.examined / 20) >= changeLimit())
      return { ...result, progress: "stopped" };
    show(result);
    // Let the requests for the totals and incidents go first.
    if (isFirstPage) await sleep(FIRST_PAUSE_MS, signal);
    await whenActive(signal);
  }
  return { ...result, progress: "complete" };
}

/**
 * If the log is cleaned during a comparison, the controller may refuse its start offset with 400.
 * Retry once, which moves the start into the history that remains.
 */
function compareKept(read: Read, show: (value: Comparison) => void): Promise<Comparison> {
  return compare(read, show).catch((error) =>
    verdictOf(error) === 400 ? compare(read, show) : Promise.reject(error),
  );
}

export function CompareScreen() {
  const query = useQuery<Comparison>(["from", "to", "type", "limit"].map(param), compareKept, {
    reloadOn: "never",
  });
  return (
    <>
      <Heading
        title="Compare"
        about={`What differs between two moments. Enter offsets, ages (1h ago) or times (14:03) in ${zoneName()}.`}
      />
      <RangeForm />
      {param("at") !== undefined && param("to") === undefined && (
        <p>
          <strong>Changes after offset {atOffset.value} are not included.</strong>{" "}
          <a href={here({ at: undefined })}>Compare up to now</a>
        </p>
      )}
      <Snapshots />
      <Loaded query={query}>
        {(comparison) => (
          <div aria-busy={comparison.progress === "starting"}>
            <Result {...comparison} />
          </div>
        )}
      </Loaded>
    </>
  );
}

function RangeForm() {
  const [problem, setProblem] = useState<string | null>(null);
  // Put offsets in the URL rather than "1h ago", so that the link shows the same range later.
  const select = async (start: string, end: string): Promise<void> => {
    try {
      const from =
        start === "" ? undefined : (await findMoment(momentOf(start, "start"))).at_offset;
      const to = (await findEnd(end)).at_offset;
      setProblem(null);
      const moment = end === "now" ? { at: undefined } : {};
      navigate(here({ from, to, limit: undefined, rows: undefined, ...moment }));
    } catch (error) {
      setProblem((error as Error).message);
    }
  };
  const form = useRef<HTMLFormElement>(null);
  useLayoutEffect(() => {
    form.current?.reset();
    setProblem(null);
  }, [param("from"), param("to")]);
  // The problem may have been the outage.
  useLayoutEffect(() => setProblem(null), [isQuorumDown.value]);
  const end = String(atOffset.value ?? "now");
  return (
    <form
      class="range"
      ref={form}
      onInput={() => setProblem(null)}
      onSubmit={submitting((field) => select(field("from"), field("to") || end))}
    >
      <div class="row">
        <label>
          From{" "}
          <input
            name="from"
            defaultValue={param("from") ?? ""}
            placeholder="1h ago"
            autocomplete="off"
          />
        </label>
        <label>
          To{" "}
          <input name="to" defaultValue={param("to") ?? ""} placeholder={end} autocomplete="off" />
        </label>
        <button type="submit" class="primary">
          Compare
        </button>
      </div>
      <div class="row">
        {Object.entries(PRESETS).map(([title, age]) => (
          <button key={age} type="button" onClick={() => select(age, "now")}>
            {title}
          </button>
        ))}
      </div>
      <Refusal reason={problem} />
    </form>
  );
}

function Snapshots() {
  return (
    <details
      class="snapshots"
      open={param("snapshots") !== undefined}
      onToggle={({ currentTarget }) =>
        navigate(here({ snapshots: currentTarget.open ? "open" : undefined }), "replace")
      }
    >
      <summary>
        Snapshots <span class="muted">as moments to compare</span>
      </summary>
      {param("snapshots") !== undefined && <SnapshotChoice />}
    </details>
  );
}

function SnapshotChoice() {
  return (
    <Loaded query={useSnapshots()}>
      {(list) =>
        list.data.length > 0 ? (
          <SnapshotTable list={list} />
        ) : (
          <Empty title="The active controller has no snapshot yet.">
            <Setup />
            <Command label="Create one" text={quorate("snapshot create")} />
          </Empty>
        )
      }
    </Loaded>
  );
}

/**
 * Shows an offset and its time. If the offset was moved into the retained history, `batch` no
 * longer matches it, so we load the right batch to get the time.
 */
function Moment({ batch }: { batch: KafkaLogBatch }) {
  const offset = batch.at_offset;
  const { value, isLoading } = useQuery(
    [offset],
    async () => (offset === batch.last_offset ? batch : nearestBatch({ offset })),
    { reloadOn: "never" },
  );
  return (
    <span aria-busy={isLoading}>
      <a href={href("/", { at: offset })}>offset&nbsp;{offset}</a>
      {value?.last_offset === offset && (
        <>
          {" "}
          (<Time ms={value.timestamp_ms} isFull />)
        </>
      )}
    </span>
  );
}

/** Offers to include newer changes, because a comparison does not update by itself. */
function Newer({ from, to }: { from: number; to: number }) {
  if (atOffset.value !== undefined || to >= newestOffset.value) return null;
  return <a href={here({ from, to: newestOffset.value })}>Extend to now</a>;
}

function Range({ from, to }: Pick<Comparison, "from" | "to">) {
  const startMs = from.history_start_timestamp_ms;
  const lastOffset = Math.max(from.at_offset, to.at_offset);
  return (
    <>
      <p>
        From <Moment batch={from} /> to <Moment batch={to} />.{" "}
        <a href={logHref(lastOffset)}>The log</a> has the steps in between.{" "}
        <Newer from={from.at_offset} to={to.at_offset} />
      </p>
      {from.at_offset > to.at_offset && (
        <p class="problem" role="alert">
          From is later than To, so this comparison runs backwards: what was created is listed as
          removed. <a href={here({ from: to.at_offset, to: from.at_offset })}>Swap them</a>
        </p>
      )}
      {from.at_offset === historyStart(from) && (
        <p class="note">
          {startMs === null ? (
            "The cluster was created after the start of this range. Its first state is at"
          ) : (
            <>
              The kept history begins at <Time ms={startMs} isFull />, at
            </>
          )}{" "}
          offset {from.at_offset}, so the comparison starts there.{olderStates(from)}
        </p>
      )}
      {[integerParam("from"), integerParam("to")].some((offset = -1) =>
        [from, to].some((batch) => offset >= batch.base_offset && offset < batch.last_offset),
      ) && <p class="note">An offset inside a batch stands for the end of that batch.</p>}
    </>
  );
}

function Filters() {
  return (
    <div class="row">
      <Search name="q" label="Filter by name" />
      <Select
        name="type"
        label="Type"
        options={[["", "All types"], ...Object.entries(ITEM_TITLES)]}
      />
    </div>
  );
}

function Result({ from, to, changes, examined, total, progress }: Comparison) {
  const text = param("q")?.trim() ?? "";
  const shown = text === "" ? changes : changes.filter((change) => matchesSearch(change, text));
  const isFiltered = text !== "" || param("type") !== undefined;
  const omitsPartitions =
    param("type") === undefined &&
    changes.some(({ before, after }) => (before ?? after)?.type === "TOPIC" && !(before && after));
  const isComplete = progress === "complete";
  const lastOffset = Math.max(from.at_offset, to.at_offset);
  return (
    <>
      <div class="heading">
        <p class="statement" role="status">
          {progress === "starting"
            ? "Comparing"
            : `${isComplete ? "" : "At least "}${counted(shown.length, isFiltered ? "matching difference" : "difference")} in`}{" "}
          {counted(total, "record")}
        </p>
        <Filters />
      </div>
      <Range from={from} to={to} />
      <Totals from={from.at_offset} to={to.at_offset} />
      {!isComplete && progress !== "starting" && (
        <p class="row more">
          <progress max={total} value={examined} aria-label="Examined records" />
          {progress === "stopped" ? "Stopped after" : "Examined"} {grouped(examined)} of{" "}
          {counted(total, "record")}.
          {progress === "stopped" &&
            (changeLimit() < MAX_LIMIT ? (
              <a class="button" href={here({ limit: changeLimit() * 5 })}>
                Continue
              </a>
            ) : (
              " Select a type or a shorter range."
            ))}
        </p>
      )}
      {text !== "" && omitsPartitions && (
        <p class="note">
          The partitions of added or removed topics are not searched.{" "}
          <a href={here({ type: "PARTITION" })}>Search all partitions</a>
        </p>
      )}
      {shown.length === 0 && isComplete && (
        <Empty title={isFiltered ? "No difference matches the filter." : "Nothing differs."}>
          {total > 0 && <p>{NOT_COMPARED}</p>}
          {from.at_offset > historyStart(from) && (
            <p>
              <a href={here({ from: from.base_offset - 1 })}>Start one batch earlier</a>
            </p>
          )}
        </Empty>
      )}
      <Incidents from={Math.min(from.at_offset, to.at_offset)} to={lastOffset} />
      <ChangeList changes={shown} from={from.at_offset} to={to.at_offset} />
      <Commands
        tasks={{
          "List all differences": [
            quorate(`diff ${from.at_offset} ${to.at_offset}`),
            curl("GET", `/diff?from=${from.at_offset}&to=${to.at_offset}`),
          ],
        }}
      />
    </>
  );
}
