/** Lists the active controller's snapshots, with links to view or compare their metadata. */

import type { KafkaSnapshot, KafkaSnapshotList } from "../../client/quorate-client.ts";
import { grouped } from "../../client/sentences/words.ts";
import { href } from "../state/location.ts";
import { type Query, useQuery } from "../state/query.ts";
import { api, newestOffset } from "../state/session.ts";
import { Table } from "./layout.tsx";
import { Time } from "./text.tsx";

const REASONS: Readonly<Record<string, string>> = {
  bytes: "log growth",
  interval: "schedule",
  request: "on request",
  "new-broker": "new broker",
  fetched: "fetched from the leader",
  restored: "restored from a backup",
  "retention-bytes": "size limit",
  "retention-time": "age limit",
  count: "too many",
};

/** Polls, because writing a snapshot appends no record. */
export function useSnapshots(): Query<KafkaSnapshotList> {
  return useQuery([], async (read) => (await api().snapshots.list(read).first()).value, {
    reloadOn: "timer",
    pauseMs: 2000,
    isAlwaysLive: true,
  });
}

export function SnapshotTable({ list }: { list: KafkaSnapshotList }) {
  const readable = list.data
    .map((one) => one.end_offset - 1)
    .filter((offset) => offset >= Math.max(list.oldest_readable_offset, list.log_start_offset - 1));
  const links = ({ end_offset: endOffset }: KafkaSnapshot) => {
    const offset = endOffset - 1;
    if (!readable.includes(offset)) return <span class="muted">before the kept history</span>;
    const previous = readable.findLast((other) => other < offset);
    return (
      <span class="actions">
        <a href={href("/", { at: offset })}>State</a>
        <a href={href("/compare", { from: offset, to: newestOffset.value })}>Diff to now</a>
        {previous !== undefined && (
          <a href={href("/compare", { from: previous, to: offset })}>Diff to previous</a>
        )}
      </span>
    );
  };
  return (
    <>
      <Table
        isWide
        rows={list.data.toReversed()}
        keyOf={({ name }) => name}
        columns={[
          ["Snapshot", (row) => `end offset ${row.end_offset}`],
          [
            "Created",
            (row) => (
              <>
                <Time ms={row.created_timestamp_ms} /> {REASONS[row.reason] ?? row.reason}
              </>
            ),
          ],
          ["Size", (row) => `${grouped(Math.ceil(row.size_bytes / 1024))} KiB`, "number"],
          [
            "File",
            ({ deletion_reason: reason }) =>
              reason === null ? "kept" : `deleted: ${REASONS[reason] ?? reason}`,
          ],
          ["Show", links],
        ]}
      />
      <p class="note">The log now starts at offset {list.log_start_offset}.</p>
    </>
  );
}
