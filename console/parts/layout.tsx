/** The blocks that screens are made of: headings, sections, tables, facts and tabs. */

import type { ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";
import { grouped } from "../../client/sentences/words.ts";
import { clusterName, here, param } from "../state/location.ts";
import { MAX_ROWS, PAGE_ROWS, rowLimit } from "../state/query.ts";
import { Prose } from "./prose.tsx";
import { Mark, type Tone } from "./text.tsx";

interface Titled {
  title: string;
  children?: ComponentChildren;
}

export function useTitle(title: string): void {
  useEffect(() => {
    document.title = `${title} · ${clusterName ?? "Quorate"}`;
  }, [title]);
}

/** The heading of a screen. The children stand beside it. */
export function Heading({ title, about, children }: Titled & { about?: ComponentChildren }) {
  useTitle(title);
  return (
    <div class="heading">
      <div>
        <h1>{title}</h1>
        {about && <p class="muted">{about}</p>}
      </div>
      {children && <div class="row">{children}</div>}
    </div>
  );
}

export function Section({ title, aside, children }: Titled & { aside?: ComponentChildren }) {
  return (
    <section aria-label={title}>
      <div class="section-head">
        <h2>{title}</h2>
        {aside && <span class="muted">{aside}</span>}
      </div>
      {children}
    </section>
  );
}

/** Shows a screen's conclusion, such as "The cluster is healthy", with details below it. */
export function Verdict({ tone, title, children }: Titled & { tone: Tone }) {
  return (
    <div class={`verdict ${tone}`}>
      <Mark tone={tone} />
      <div>
        <p class="statement" role="status">
          <Prose text={title} />
        </p>
        {children}
      </div>
    </div>
  );
}

/** Says that there is nothing to show, and what to do about it. */
export function Empty({ title, children }: Titled) {
  return (
    <div class="empty">
      <p>
        <strong>{title}</strong>
      </p>
      {children}
    </div>
  );
}

export type Column<T> = readonly [
  title: string,
  cell: (row: T) => ComponentChildren,
  style?: "number",
];

interface TableProps<T> {
  rows: readonly T[];
  columns: readonly (Column<T> | false)[];
  keyOf: (row: T) => string | number;
  /** On a narrow screen each row becomes a card. */
  isWide?: boolean;
}

export function Table<T>({ rows, columns, keyOf, isWide }: TableProps<T>) {
  const shown = columns.filter((column) => column !== false);
  return (
    <table class={isWide ? "cards" : undefined}>
      <thead>
        <tr>
          {shown.map(([title, , style]) => (
            <th key={title} scope="col" class={style}>
              {title}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map((row) => (
          <tr key={keyOf(row)}>
            {shown.map(([title, cell, style]) => (
              <td key={title} class={style} data-label={title}>
                {cell(row)}
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

/**
 * For a link that extends the list before its paragraph. The new rows push the link off the screen,
 * so the focus moves to the row after which they appear.
 */
export function focusLastRow({ currentTarget }: Event): void {
  const list = (currentTarget as Element).parentElement?.previousElementSibling;
  const row = list?.querySelector<HTMLElement>("tbody > :last-child, :scope > li:last-child");
  row?.setAttribute("tabindex", "-1");
  row?.focus({ preventScroll: true });
}

/** The "Show more" footer of a list. `advice` says how to find rows beyond the limit. */
export function More({ hasMore, advice }: { hasMore: boolean; advice: string }) {
  if (!hasMore) return null;
  const rows = rowLimit();
  return (
    <p class="row more">
      {rows < MAX_ROWS && (
        <a class="button" href={here({ rows: rows + PAGE_ROWS })} onClick={focusLastRow}>
          Show {PAGE_ROWS} more
        </a>
      )}
      <span class="muted">
        These are the first {grouped(rows)}. {advice}
      </span>
    </p>
  );
}

/** Shows a list of labelled values, skipping any value that is `false`. */
export function Facts({ facts }: { facts: Readonly<Record<string, ComponentChildren>> }) {
  return (
    <dl class="facts">
      {Object.entries(facts).map(
        ([name, value]) =>
          value !== false && (
            <div key={name}>
              <dt>{name}</dt>
              <dd>{value}</dd>
            </div>
          ),
      )}
    </dl>
  );
}

export type Tab = readonly [value: string | undefined, title: string, count?: number | undefined];

/** Links that select the value of the URL parameter `name`. */
export function Tabs({ name, tabs }: { name: string; tabs: readonly Tab[] }) {
  return (
    <nav class="tabs" aria-label={name}>
      {tabs.map(([value, title, count]) => (
        <a
          key={title}
          href={here({ [name]: value, rows: undefined })}
          aria-current={param(name) === value}
        >
          {title}
          {count !== undefined && <span class="count">{grouped(count)}</span>}
        </a>
      ))}
    </nav>
  );
}
