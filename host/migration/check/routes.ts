// Chooses how a cluster should move from Apache's controllers to Quorate (its "route"), and lists
// the steps for `quorate migrate check`. migration.md and import.md in docs/operating explain them.

import { listed } from "../../../src/base/name-list.ts";
import type { ControllerEndpoint } from "../../../src/controller/call-data/controller-facts.ts";
import { BOOTSTRAP_SERVERS } from "../../../src/controller/config/properties/node-config.ts";
import { defaultControllerIds } from "../../../workers/bindings/placement.ts";
import { addressText } from "../../controller/controller-file.ts";
import { shellWord } from "../../output/shell-word.ts";
import { LOOPBACK } from "../../ports.ts";
import { freeIds } from "../../restore/target.ts";

export interface FormerController extends ControllerEndpoint {
  /** Absent in a static quorum. */
  readonly directoryId?: string | undefined;
  /** Its properties file. */
  readonly file: string;
}

export interface Layout {
  readonly clusterId: string;
  /** Sorted by ID. */
  readonly controllers: readonly FormerController[];
  readonly leaderId: number;
  /** The controllers that already run Quorate. */
  readonly quorateIds: readonly number[];
  readonly brokerIds: readonly number[];
  readonly listenerName: string;
  /** Whether all controllers run a release that can make a static quorum dynamic. */
  readonly canUpgradeQuorum: boolean;
  /**
   * The options with which Kafka's tools and `quorate follow` reach the controllers, without the
   * addresses.
   */
  readonly clientOptions: readonly string[];
  /** The new controllers, if the operator has chosen them. */
  readonly chosen?: readonly ControllerEndpoint[] | undefined;
}

/** A sentence, and the commands or properties below it. */
type Step = readonly [string, ...string[]];

export interface Route {
  readonly title: string;
  /** Relative to docs/operating. */
  readonly guide: string;
  /** What to know before the first step. */
  readonly notes?: readonly string[];
  readonly steps: readonly Step[];
  /** Whether the route uses an import, which replaces all voters at once. */
  readonly isImport?: true;
  /** Whether Apache's controllers upgrade kraft.version. */
  readonly upgradesQuorum?: true;
}

const NEW_VOTERS = 3;
/** The new controllers run beside the former ones, so they need other ports. */
const FIRST_NEW_PORT = 19_093;

const HTTP_NOTE =
  "HTTP: each Quorate controller also listens at 127.0.0.1:8080. If that port is in use, set quorate.http.listener=http://127.0.0.1:<port> in its properties.";
const REVERT_NOTE =
  "Way back: stop a Quorate controller, run `quorate migrate revert <its properties file> --execute`, and start Apache. See docs/operating/migration.md#go-back.";

export function combinedIdsOf({ controllers, brokerIds }: Layout): number[] {
  return controllers.map(({ id }) => id).filter((id) => brokerIds.includes(id));
}

/** The route to self-hosted controllers that interrupts the least. */
export function routeToMachines(layout: Layout): Route {
  if (combinedIdsOf(layout).length === 0) return replacement(layout);
  if (layout.controllers.every(({ directoryId }) => directoryId)) return newVoters(layout);
  return layout.canUpgradeQuorum ? quorumUpgrade(layout) : stopAndImport(layout);
}

function replacement(layout: Layout): Route {
  const { controllers, leaderId } = layout;
  const describe = `${tool("metadata-quorum", layout)} describe --replication`;
  const pause = controllers.length < 3 ? ", and changes wait while a controller restarts" : "";
  const remaining = controllers.filter(({ id }) => !layout.quorateIds.includes(id));
  if (remaining.length === 0)
    return {
      title: "none. All controllers run Quorate",
      guide: "migration.md#finish-the-migration",
      steps: [],
    };
  return {
    title: `replace the controllers one at a time. The brokers keep running${pause}`,
    guide: "migration.md#replace-dedicated-controllers",
    notes: [HTTP_NOTE, REVERT_NOTE],
    steps: leaderLast(remaining, leaderId).map(({ id, file }) => [
      `Stop controller ${id}, and start Quorate on its machine. Continue when no voter lags.`,
      `quorate controller ${shellWord(file)} --adopt`,
      describe,
    ]),
  };
}

function quorumUpgrade(layout: Layout): Route {
  return {
    title: "make the quorum dynamic, add Quorate voters, and restart the nodes one at a time",
    guide: "migration.md#move-combined-nodes",
    upgradesQuorum: true,
    steps: [
      [
        "Move the voters into the log. This needs no restart, and cannot be undone.",
        `${tool("features", layout)} upgrade --feature kraft.version=1`,
      ],
      ["Repeat this check. It then prints the other steps, with the directory ids of the voters."],
    ],
  };
}

function newVoters(layout: Layout): Route {
  const { controllers, brokerIds, listenerName, clusterId } = layout;
  const added = layout.chosen ?? besideFormer(layout);
  const bootstrap = `${BOOTSTRAP_SERVERS}=${addressesOf(added)}`;
  const combinedIds = combinedIdsOf(layout);
  // These nodes get the new bootstrap servers first. A node that loses the leader asks only its
  // bootstrap servers, so the last old controller must be able to find the leader until the end.
  const prepared = [
    ...brokerIds.filter((id) => !combinedIds.includes(id)),
    controllers.at(-1)?.id ?? "",
  ];
  return {
    title: "add Quorate voters, and restart the nodes one at a time as brokers",
    guide: "migration.md#move-combined-nodes",
    notes: [HTTP_NOTE, REVERT_NOTE],
    steps: [
      ...added.map((one): Step => {
        const file = `controller-${one.id}.properties`;
        return [
          `On ${one.host}, write ${file} with the security and controller properties of a former controller, a new log.dirs, and these. Then start the controller, and add it.`,
          ...controllerProperties(one, listenerName, [...controllers, ...added]),
          `quorate format --config ${file} --cluster-id=${shellWord(clusterId)} --no-initial-controllers`,
          `quorate controller ${file}`,
          `kafka-metadata-quorum.sh --bootstrap-controller ${addressesOf(controllers)} --command-config ${file} add-controller`,
        ];
      }),
      [
        `Restart the nodes ${listed(prepared)} one at a time, without controller.quorum.voters and with this property.`,
        bootstrap,
      ],
      ...controllers.map(({ id, directoryId }): Step => {
        const removal = `${tool("metadata-quorum", layout, added)} remove-controller --controller-id ${id} --controller-directory-id=${directoryId}`;
        if (!combinedIds.includes(id)) return [`Remove voter ${id}, and stop it.`, removal];
        return [
          `Remove voter ${id}. Then restart the node ${asBroker(listenerName)} Continue when no partition is under-replicated.`,
          removal,
          "process.roles=broker",
          bootstrap,
        ];
      }),
    ],
  };
}

function stopAndImport(layout: Layout): Route {
  const { controllers, listenerName } = layout;
  const ids = freeIds(
    controllers.map(({ id }) => id),
    layout,
  );
  const added = layout.chosen ?? controllers.map((one, i) => ({ ...one, id: ids[i] ?? one.id }));
  const sources = controllers.map(({ id }) => `controller-${id}`).join(" ");
  const combined = listed(combinedIdsOf(layout));
  return {
    title: `stop and import. The nodes ${combined} serve no messages until the last step. With Kafka 4.1 or later no stop is needed`,
    guide: "import.md#import-combined-nodes",
    notes: [HTTP_NOTE],
    isImport: true,
    steps: [
      ...added.map(
        (one): Step => [
          `On ${one.host}, write controller-${one.id}.properties with the security and controller properties of a former controller, a new log.dirs, and these.`,
          ...controllerProperties(one, listenerName, added),
        ],
      ),
      [
        "Stop all controllers and combined nodes. Copy meta.properties and __cluster_metadata-0 of each to a folder controller-<id> on one machine, and import them.",
        `quorate migrate import ${sources} --controllers ${votersText(added)} --output imported --execute`,
      ],
      [
        "Move each imported/controller-<id> to the log.dirs of its new controller, and start those.",
        ...added.map(({ id }) => `quorate controller controller-${id}.properties`),
      ],
      [
        `Start the nodes ${combined} ${asBroker(listenerName)}`,
        "process.roles=broker",
        `${BOOTSTRAP_SERVERS}=${addressesOf(added)}`,
      ],
    ],
  };
}

/**
 * The route to Cloudflare. It requires dedicated controllers with the listener
 * CONTROLLER:PLAINTEXT.
 */
export function routeToCloudflare(layout: Layout): Route {
  const { controllers, leaderId, clientOptions } = layout;
  const ids = freeIds(defaultControllerIds(), layout);
  const added =
    layout.chosen ?? ids.map((id, i) => ({ id, host: LOOPBACK, port: FIRST_NEW_PORT + i }));
  const token = clientOptions.length > 0 ? " --token-file .quorate-follow/quorate/local-token" : "";
  const command = `quorate migrate import http://127.0.0.1:8080${token} --url $GATEWAY --controllers ${votersText(added)} --bridge-token-file bridge.token`;
  const standbyIds = controllers.map(({ id }) => id).filter((id) => id !== leaderId);
  const stop =
    standbyIds.length === 0
      ? `Stop controller ${leaderId}`
      : `Stop the controllers ${listed(standbyIds)}, and a second later the active one, now ${leaderId}`;
  return {
    title:
      "import the copy of a read replica. The brokers restart one at a time, and have no controller for seconds",
    guide: "import.md#move-to-cloudflare",
    isImport: true,
    steps: [
      [
        `Deploy with CONTROLLER_IDS = "${added.map(({ id }) => id)}" and the properties of the controllers, and create no cluster. Export BOOTSTRAP_TOKEN, and the URL as GATEWAY.`,
        "quorate cluster list --url $GATEWAY",
      ],
      [
        "Restart the brokers one at a time with this property. Keep controller.quorum.voters if they have it.",
        `${BOOTSTRAP_SERVERS}=${addressesOf([...controllers, ...added])}`,
      ],
      [
        "Follow the cluster from a machine that reaches the controllers and the brokers.",
        [
          "quorate follow --bootstrap-controller",
          addressesOf(controllers),
          ...clientOptions,
          `--cluster-id=${shellWord(layout.clusterId)}`,
        ].join(" "),
      ],
      [
        "Rehearse. Only the risks source-running and brokers-ahead may remain.",
        `quorate snapshot create${token}`,
        command,
      ],
      [
        "Copy bridge.token to each machine with a broker, and start a bridge there. It waits for the cluster.",
        "quorate bridge --url $GATEWAY --token-file bridge.token",
      ],
      [`${stop}. Import at once, and disable their services.`, `${command} --execute`],
    ],
  };
}

/**
 * Proposes new controllers with unused IDs and ports, spread over the old controllers' machines.
 */
function besideFormer(layout: Layout): ControllerEndpoint[] {
  const { controllers, brokerIds } = layout;
  const takenIds = [...brokerIds, ...controllers.map(({ id }) => id)];
  const preferred = Array.from(
    { length: Math.max(controllers.length, NEW_VOTERS) },
    () => takenIds[0] ?? 0,
  );
  const firstPort = Math.max(FIRST_NEW_PORT, ...controllers.map(({ port }) => port + 1));
  return freeIds(preferred, { brokerIds: takenIds }).map((id, index) => ({
    id,
    host: controllers[index % controllers.length]?.host ?? LOOPBACK,
    port: firstPort + index,
  }));
}

function controllerProperties(
  self: ControllerEndpoint,
  listenerName: string,
  bootstrap: readonly ControllerEndpoint[],
): string[] {
  return [
    "process.roles=controller",
    `node.id=${self.id}`,
    `controller.listener.names=${listenerName}`,
    `listeners=${listenerName}://${addressText(self)}`,
    `${BOOTSTRAP_SERVERS}=${addressesOf(bootstrap)}`,
  ];
}

/** A Kafka broker exits at its start if its quorum-state contains a vote for itself. */
function asBroker(listenerName: string): string {
  return `with these properties, without controller.quorum.voters, and without ${listenerName} in listeners and advertised.listeners. Before a node starts, delete its file __cluster_metadata-0/quorum-state.`;
}

function leaderLast(
  controllers: readonly FormerController[],
  leaderId: number,
): FormerController[] {
  return controllers.toSorted((a, b) => Number(a.id === leaderId) - Number(b.id === leaderId));
}

function tool(
  name: string,
  layout: Layout,
  at: readonly ControllerEndpoint[] = layout.controllers,
): string {
  return [`kafka-${name}.sh --bootstrap-controller`, addressesOf(at), ...layout.clientOptions].join(
    " ",
  );
}

function addressesOf(controllers: readonly ControllerEndpoint[]): string {
  return controllers.map(addressText).join();
}

function votersText(controllers: readonly ControllerEndpoint[]): string {
  return controllers.map((one) => `${one.id}@${addressText(one)}`).join();
}
