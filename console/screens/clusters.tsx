/** Lists a deployment's clusters. It reads only the registry, so parked clusters stay parked. */

import type { RegisteredCluster } from "../../client/quorate-client.ts";
import { counted } from "../../client/sentences/words.ts";
import { Command, Commands, quorate, Setup } from "../parts/commands.tsx";
import { Search } from "../parts/fields.tsx";
import { type Column, Empty, Heading, More, Table } from "../parts/layout.tsx";
import { Loaded } from "../parts/loaded.tsx";
import { Time } from "../parts/text.tsx";
import { clusterTimeMs } from "../state/clock.ts";
import { contains } from "../state/input.ts";
import { LIST_PATH, param } from "../state/location.ts";
import { rowLimit, useQuery } from "../state/query.ts";
import { api } from "../state/session.ts";

const COLUMNS: readonly Column<RegisteredCluster>[] = [
  ["Name", (cluster) => <Name cluster={cluster} />],
  ["State", ({ state }) => state],
  ["Controllers", ({ controller_ids: ids }) => ids.join(", ")],
  ["Location", (one) => [one.jurisdiction ?? [], one.regions].flat().join(", ") || "any"],
  ["Created", ({ created_timestamp_ms: ms }) => <Time ms={ms} isFull />],
  ["Expires", (cluster) => <Expiry cluster={cluster} />],
];

export function ClustersScreen() {
  const query = useQuery(
    [],
    async ({ signal }) => ({
      clusters: await api().registry.list({ signal }).all(),
      loadedMs: clusterTimeMs(),
    }),
    {
      reloadOn: "never",
    },
  );
  return (
    <>
      <Heading
        title="Clusters"
        about={
          query.value && (
            <>
              {counted(query.value.clusters.length, "cluster")} in this deployment, as of{" "}
              <Time ms={query.value.loadedMs} isFull />. Each has its own access tokens.
            </>
          )
        }
      >
        <Search name="search" label="Search by name" />
      </Heading>
      <Loaded query={query}>{({ clusters }) => <ClusterTable clusters={clusters} />}</Loaded>
      <Commands
        tasks={{
          List: [quorate("cluster list")],
          Create: [quorate("cluster create my-cluster")],
          Delete: [quorate("cluster delete my-cluster")],
          "Bring back": [quorate("cluster undelete my-cluster")],
        }}
      />
    </>
  );
}

function ClusterTable({ clusters }: { clusters: readonly RegisteredCluster[] }) {
  if (clusters.length === 0)
    return (
      <Empty title="This deployment has no cluster.">
        <Setup />
        <Command label="Create one" text={quorate("cluster create my-cluster")} />
      </Empty>
    );
  const found = clusters.filter(({ name }) => contains(name, param("search") ?? ""));
  if (found.length === 0) return <Empty title="No name contains this text." />;
  const rows = found.slice(0, rowLimit());
  return (
    <>
      <Table rows={rows} columns={COLUMNS} keyOf={({ name }) => name} isWide />
      <More hasMore={rows.length < found.length} advice="Search by name to find others." />
    </>
  );
}

function Name({ cluster: { name, state } }: { cluster: RegisteredCluster }) {
  if (state !== "active") return <span class="muted">{name}</span>;
  // `target` forces a full page load, so that the cluster's console gets its own session.
  return (
    <a href={`${LIST_PATH}/${name}`} target="_self">
      {name}
    </a>
  );
}

function Expiry({ cluster }: { cluster: RegisteredCluster }) {
  const ms = cluster.expiry_timestamp_ms ?? cluster.purge_timestamp_ms;
  if (ms === null) return <span class="muted">never</span>;
  return (
    <>
      {cluster.state === "active" ? "" : "purged at "}
      <Time ms={ms} isFull />
    </>
  );
}
