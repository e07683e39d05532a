/**
 * Operates a cluster for months, as a CI system would: each visit uses new
 * names, and deletes what it has created. The clock jumps from one visit to the next.
 */

import { BrokerSession, type QuorateClient } from "../../../client/quorate-client.ts";
import { Program, sleep } from "../http/platform/clock.ts";
import { type Account, BOOTSTRAP_TOKEN } from "./account.ts";
import { collectionSizes } from "./collection-sizes.ts";
import type { Usage } from "./metered-object.ts";

export interface YearPlan {
  readonly size: 1 | 3;
  /** Whether the brokers run only during a visit, so that the cluster parks in between. */
  readonly parks: boolean;
  /** The days from one working day to the next. Must divide `monthDays`. */
  readonly everyDays: number;
  /** The hourly visits on a working day. Each makes four changes, and is followed by a backup. */
  readonly hours: number;
  /** How many ACLs exist all year. */
  readonly acls?: number;
  readonly properties?: Readonly<Record<string, string>>;
  readonly monthDays: number;
  readonly months: number;
}

/** What was used during a month, and what exists at its end. */
export interface Month extends Usage {
  readonly storedRows: number;
  readonly storedBackups: number;
  readonly epoch: number;
  /** For each voter, how many hours back its history reaches. */
  readonly historyHours: readonly number[];
  /** The leader's snapshots that the limit on size has deleted, among the last 20 deleted ones. */
  readonly thinnedSnapshots: number;
  /** Measured before the cluster parks, because a parked controller keeps nothing in memory. */
  readonly collections: Readonly<Record<string, number>>;
}

/** Measured only if the plan has properties. */
type History = Pick<Month, "historyHours" | "thinnedSnapshots">;

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
/** Long enough for the cleaner, the verification and the expiry of the gateway's keys. */
const SETTLE_MS = 65_000;

export class Year {
  readonly #account: Account;
  readonly #plan: YearPlan;
  readonly #admin: QuorateClient;
  #visits = 0;

  static async begin(account: Account, plan: YearPlan): Promise<Year> {
    const { size, properties = {} } = plan;
    const { value } = await account.client(BOOTSTRAP_TOKEN).cluster.create({ size, properties });
    const admin = account.client(value.access_token ?? "");
    const year = new Year(account, plan, admin);
    const acls = Array.from({ length: plan.acls ?? 0 }, (_, i) => aclOf(`app-${i}`));
    if (acls.length > 0) await admin.acls.createMany(acls);
    if (plan.parks) return year;
    for (const id of [1, 2, 3]) await year.#startBroker(id);
    for (let i = 0; i < 20; i++)
      await admin.topics.create({
        topic_name: `app-${i}`,
        partitions_count: 6,
        replication_factor: 3,
      });
    return year;
  }

  private constructor(account: Account, plan: YearPlan, admin: QuorateClient) {
    this.#account = account;
    this.#plan = plan;
    this.#admin = admin;
  }

  async runMonth(): Promise<Month> {
    const { clock, usage, bucket } = this.#account;
    const { everyDays, hours, monthDays, parks } = this.#plan;
    let collections: Month["collections"] = {};
    let history: History = { historyHours: [], thinnedSnapshots: 0 };
    Object.assign(usage, { rowsRead: 0, rowsWritten: 0, alarms: 0 });
    for (let day = 0; day < monthDays; day += everyDays) {
      const startMs = (Math.floor(Date.now() / DAY_MS) + everyDays) * DAY_MS;
      for (let hour = 0; hour < hours; hour++) {
        clock.jumpTo(startMs + hour * HOUR_MS);
        await this.#visit(hour === 0);
        if (day + everyDays === monthDays && hour === hours - 1) {
          const running = this.#account.controllers.flatMap(({ instance }) => instance ?? []);
          collections = await collectionSizes(running, isSkipped);
          if (this.#plan.properties !== undefined) history = await this.#history();
        }
        if (parks) await this.#untilParked();
      }
    }
    const { controllers } = this.#account;
    const epochs = controllers.map(({ sql }) => sql.all("SELECT max(epoch) AS n FROM raft_epoch"));
    return {
      ...usage,
      storedRows: controllers.reduce((sum, { storedRows }) => sum + storedRows, 0),
      storedBackups: bucket.size,
      epoch: Math.max(...epochs.map(([row]) => Number(row?.n))),
      collections,
      ...history,
    };
  }

  async #history(): Promise<History> {
    // The cleaner needs several checks to write a snapshot again, and then to cut the log there.
    await sleep(3 * SETTLE_MS);
    const { voters } = (await this.#admin.quorum.diagnostics()).value;
    const data = await this.#admin.snapshots.list().all();
    const starts = voters.map(({ probe }) => probe?.history?.start_timestamp_ms ?? 0);
    return {
      historyHours: starts.map((startMs) => Math.round((Date.now() - startMs) / HOUR_MS)),
      thinnedSnapshots: data.filter((one) => one.deletion_reason === "retention-bytes").length,
    };
  }

  async #visit(isFirstOfDay: boolean): Promise<void> {
    const admin = this.#admin;
    const { parks } = this.#plan;
    const name = `ci-${crypto.randomUUID().slice(0, 8)}`;
    const brokerId = 10_000 + this.#visits++;
    const broker = isFirstOfDay || parks ? await this.#startBroker(brokerId) : null;
    if (isFirstOfDay)
      await admin.accessTokens.create({ principal: `User:${name}`, expires_in_seconds: 3600 });
    const acl = aclOf(name);
    await admin.topics.create({ topic_name: name, partitions_count: 3, replication_factor: 1 });
    await admin.acls.createMany([acl]);
    await admin.topics.delete(name);
    await admin.acls.delete(acl);
    if (broker !== null) {
      await broker.shutDown(() => {});
      await admin.brokers.unregister(brokerId);
    }
    await this.#account.runCronTrigger();
    if (!parks) await sleep(isFirstOfDay ? SETTLE_MS : 2000);
  }

  async #startBroker(brokerId: number): Promise<BrokerSession> {
    let identity: string | null = null;
    const session = new BrokerSession(this.#admin, {
      brokerId,
      listeners: [{ name: "HTTP", host: `broker-${brokerId}`, port: 9000 }],
      store: {
        read: () => identity,
        write(text) {
          identity = text;
        },
      },
      onReplica() {},
      onRemoved() {},
      onError() {},
    });
    await session.start();
    return session;
  }

  async #untilParked(): Promise<void> {
    const { clock, controllers } = this.#account;
    const isParked = () => controllers.every(({ values }) => values.has("parked"));
    if (!(await clock.until(isParked, HOUR_MS / 2))) throw new Error("The cluster does not park.");
  }
}

function aclOf(name: string) {
  return {
    resource_type: "TOPIC",
    resource_name: name,
    pattern_type: "PREFIXED",
    principal: `User:${name}`,
    host: "*",
    operation: "READ",
    permission: "ALLOW",
  } as const;
}

/**
 * Leaves out the simulation, and the caches. They have their own limits, which a small cluster can
 * take more than a year to reach.
 */
function isSkipped(value: object): boolean {
  return value instanceof Program || /Cache$/.test(value.constructor?.name ?? "");
}
