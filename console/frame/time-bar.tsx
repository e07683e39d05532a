/**
 * The time bar, which selects the point in the log that all screens show. It is scaled by offset
 * rather than time, so idle hours take up no room.
 */

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { verdictOf } from "../../client/http/verdict.ts";
import { duration, grouped } from "../../client/sentences/words.ts";
import { Refusal, Select, submitting } from "../parts/fields.tsx";
import { Mark, State, Time } from "../parts/text.tsx";
import { nowMs } from "../state/activity.ts";
import { clusterTimeMs } from "../state/clock.ts";
import { atOffset, here, integerParam, path } from "../state/location.ts";
import { loadAllMarks } from "../state/marks.ts";
import {
  dateTime,
  findMoment,
  historyStart,
  momentOf,
  nearestBatch,
  oldestOffset,
  shownBatch,
  stepBack,
  stepForward,
  travel,
  travelProblem,
  zoneName,
} from "../state/moment.ts";
import { hasFailedReload, isQuorumDown, type Read, useQuery } from "../state/query.ts";
import { api, newestOffset } from "../state/session.ts";
import { isPaused, isStale, polledMs } from "../state/voters.ts";

const SPANS = [1000, 100_000];

/** Moves to the previous or the next mark of the bar. */
export function stepToMark(direction: -1 | 1): Promise<void> {
  return travel(async () => {
    const at = atOffset.value ?? Number.POSITIVE_INFINITY;
    const { rows, cutOffset } = await loadAllMarks();
    const mark =
      direction < 0
        ? rows.find(({ offset }) => offset < at)
        : rows.findLast(({ offset }) => offset > at);
    if (cutOffset > 0 && (direction < 0 ? mark === undefined : at < cutOffset))
      throw new RangeError(`The marks begin at offset ${cutOffset}. Compare lists earlier ones.`);
    if (mark === undefined && direction > 0) return undefined;
    return (await nearestBatch({ offset: mark?.offset ?? 0 })).at_offset;
  });
}

async function loadScale(span: number | undefined, { signal }: Read) {
  const from = span ? Math.max(0, newestOffset.peek() - span) : undefined;
  const { value } = await api().log.timeline({ from, samples: 50, signal }).first();
  oldestOffset.value = value.oldest_offset;
  return {
    start: Math.max(from ?? 0, historyStart(value)),
    oldestOffset: historyStart(value),
    samples: value.data,
  };
}

type Scale = Awaited<ReturnType<typeof loadScale>>;

export function TimeBar() {
  const span = integerParam("span");
  const { value: scale, error } = useQuery([span], (read) => loadScale(span, read), {
    isAlwaysLive: true,
    pauseMs: 2000,
  });
  const spans = SPANS.filter(
    (size) => scale !== undefined && size < newestOffset.value - scale.oldestOffset,
  );
  const goTo = (text: string) =>
    travel(async () => {
      const moment = momentOf(text || "now");
      return Object.keys(moment).length === 0 ? undefined : (await findMoment(moment)).at_offset;
    });
  const clearProblem = (): void => {
    travelProblem.value = null;
  };
  useLayoutEffect(clearProblem, [path.value, atOffset.value, isQuorumDown.value]);
  // What was typed must not stay beside another moment.
  const form = useRef<HTMLFormElement>(null);
  useLayoutEffect(() => form.current?.reset(), [path.value, atOffset.value]);
  return (
    <footer>
      <Refusal reason={travelProblem.value} />
      <div class="bar">
        <Position />
        <div class="travel">
          <button
            type="button"
            aria-label="One batch back"
            title="One batch back"
            onClick={stepBack}
          >
            ‹
          </button>
          {scale === undefined ? (
            <p class="slider row muted">
              {verdictOf(error) === 403
                ? "Going back in time needs READ on the cluster."
                : "Waiting for the log…"}
            </p>
          ) : (
            <Slider {...scale} />
          )}
          <button
            type="button"
            aria-label="One batch forward"
            title="One batch forward"
            aria-disabled={atOffset.value === undefined}
            onClick={stepForward}
          >
            ›
          </button>
        </div>
        {(spans.length > 0 || span !== undefined) && (
          <Select
            name="span"
            label="Range of the time bar"
            options={[
              ["", "All records"],
              ...spans.map((size) => [String(size), `Last ${grouped(size)}`] as const),
            ]}
          />
        )}
        <form ref={form} onSubmit={submitting((field) => goTo(field("moment")))}>
          <input
            name="moment"
            aria-label="Go to an offset or a time"
            placeholder="Go to offset, 14:03, 1h ago"
            autocomplete="off"
            onInput={clearProblem}
          />
        </form>
      </div>
    </footer>
  );
}

function Position() {
  const at = atOffset.value;
  if (at !== undefined) {
    const batch = shownBatch.value;
    return (
      <div class="position">
        <a class="button primary" href={here({ at: undefined })}>
          Back to live
        </a>
        <span class="then">
          offset {at}
          <br />
          {batch && `${duration(clusterTimeMs(nowMs.value) - batch.timestamp_ms)} ago`}
        </span>
      </div>
    );
  }
  if (isStale.value || isQuorumDown.value || hasFailedReload.value)
    return (
      <div class="position">
        <State tone={isQuorumDown.value && !isPaused.value ? "critical" : "warning"}>
          {isPaused.value ? "Paused. Press any key." : "Not live"}
        </State>
      </div>
    );
  if (polledMs.value === null) return <div class="position muted">Connecting…</div>;
  return (
    <div class="position">
      <Mark tone="good" />
      <b>Live</b>
      {newestOffset.value >= 0 && <span class="muted">offset {newestOffset.value}</span>}
    </div>
  );
}

function Slider({ start, samples }: Scale) {
  const { value: marks } = useQuery([], loadAllMarks, {
    isAlwaysLive: true,
    pauseMs: 5000,
  });
  const [dragged, setDragged] = useState<number | null>(null);
  const end = newestOffset.value;
  const value = dragged ?? atOffset.value ?? end;
  const share = (offset: number): string =>
    `${end <= start ? 100 : Math.min(100, Math.max(0, (100 * (offset - start)) / (end - start)))}%`;
  const timeAt = (offset: number) => {
    const sample = samples.findLast((one) => one.base_offset <= offset) ?? samples[0];
    return sample && <Time ms={sample.timestamp_ms} />;
  };
  const select = async (offset: number): Promise<void> => {
    await travel(async () => {
      if (offset >= end) return undefined;
      // If the slider lands inside a batch, snap to the boundary in the direction of the move.
      const isBack = offset < (atOffset.value ?? end);
      return (isBack ? (await api().log.batch({ offset })).value : await nearestBatch({ offset }))
        .at_offset;
    });
    setDragged(null);
  };
  const batch = shownBatch.value;
  return (
    <div class="slider">
      <div class="track">
        <span style={{ width: share(value) }} />
      </div>
      <input
        type="range"
        min={start}
        max={end}
        value={value}
        aria-label="Moment"
        aria-valuetext={
          batch
            ? `Offset ${value}, ${dateTime(batch.timestamp_ms)} ${zoneName()}`
            : `Offset ${value}`
        }
        onInput={({ currentTarget }) => setDragged(currentTarget.valueAsNumber)}
        onChange={({ currentTarget }) => select(currentTarget.valueAsNumber)}
        onKeyDown={stepWithArrows}
      />
      <div aria-hidden="true">
        {marks?.rows
          .filter(({ offset }) => offset >= start)
          .map(({ offset, style, text }) => (
            <a
              key={offset}
              tabIndex={-1}
              href={here({ at: offset })}
              class={`mark ${style}`}
              style={{ left: share(offset) }}
              title={`Offset ${offset}: ${text}`}
            >
              <span class="unseen">{text}</span>
            </a>
          ))}
      </div>
      <div class="scale" aria-hidden="true">
        {dragged === null && <span>offset {start}</span>}
        <span class="hint">
          {dragged === null ? (
            `Drag to go back${marks && marks.cutOffset > start ? `. Marks begin at ${marks.cutOffset}` : ""}`
          ) : (
            <>
              offset {dragged}, about {timeAt(dragged)}
            </>
          )}
        </span>
        {dragged === null && <span>live</span>}
      </div>
    </div>
  );
}

/** Makes the arrow keys step by one batch. The default step of one offset could stay inside it. */
function stepWithArrows(event: KeyboardEvent): void {
  if (!event.key.startsWith("Arrow") || event.altKey) return;
  event.preventDefault();
  if (event.key === "ArrowLeft" || event.key === "ArrowDown") void stepBack();
  else void stepForward();
}
