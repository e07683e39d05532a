/**
 * Runs the Durable Object of one controller on SQLite in memory. Its writes are durable at once:
 * crashes within an event belong to the other simulation.
 */

import { NodeSql } from "../../../../host/storage/databases/node-sql.ts";
import type { SqlValue } from "../../../../src/base/sql.ts";
import { type ClusterRecord, RECORD_KEY } from "../../../../workers/bindings/cluster-record.ts";
import type { Env } from "../../../../workers/bindings/env.ts";
import { forgetHostFaults } from "../../../../workers/bindings/host-faults.ts";
import { BaseControllerObject } from "../../../../workers/controller/controller-object.ts";
import { linkPeers } from "../../../../workers/controller/peers/peer-link.ts";
import { answerHeartbeat } from "../../../../workers/gateway/routes/heartbeats.ts";
import { Program } from "./clock.ts";

/** As in the entry point of the Worker, which also imports the built console. */
export class ControllerObject extends BaseControllerObject {
  constructor(ctx: DurableObjectState, env: Env) {
    super(ctx, env, { connectPeers: linkPeers, answerHeartbeat });
  }
}

const QUERY = /^\s*(SELECT|WITH|PRAGMA)|RETURNING/;

export class ObjectHost extends Program {
  readonly id: number;
  readonly sql = new NodeSql();
  /** Set by each write. The reader of the disk resets it. */
  hasWritten = false;
  isDown = false;
  readonly #env: Env;
  readonly #clusterKey: string;
  readonly #values = new Map<string, unknown>();
  #object: ControllerObject | null = null;

  constructor(id: number, env: Env, record: ClusterRecord) {
    super(`controller ${id}`);
    this.id = id;
    this.#env = env;
    this.#clusterKey = record.key;
    this.#values.set(RECORD_KEY, record);
  }

  get isParked(): boolean {
    return this.#values.has("parked");
  }

  /** Starts the object unless it runs. Throws while its machine is down. */
  object(): ControllerObject {
    if (this.isDown) throw new Error("Network connection lost.");
    if (this.#object === null) {
      // Each start is in a new isolate.
      forgetHostFaults(this.id, this.#clusterKey);
      this.#object = new ControllerObject(this.#state(), this.#env);
    }
    return this.#object;
  }

  override exit(): void {
    this.#object = null;
    super.exit();
  }

  #state(): DurableObjectState {
    const name = `${this.#clusterKey}/controller-${this.id}`;
    const values = this.#values;
    const exec = (statement: string, ...params: SqlValue[]) => {
      const rows = QUERY.test(statement) ? this.sql.all(statement, ...params) : null;
      if (rows === null) this.sql.exec(statement, ...params);
      this.hasWritten ||= rows === null;
      return { toArray: () => rows ?? [] };
    };
    const storage = {
      sql: { exec, databaseSize: 0 },
      kv: {
        get: (key: string) => values.get(key),
        put: (key: string, value: unknown) => values.set(key, structuredClone(value)),
        delete: (key: string) => values.delete(key),
      },
      transactionSync: (run: () => unknown) => this.sql.transactionSync(run),
      // No alarm fires, because a peer or a gateway starts the object long before.
      getAlarm: async () => null,
      setAlarm: async () => {},
      deleteAlarm: async () => {},
    };
    // No simulated fault justifies an abort, and an unhandled rejection ends the run.
    const abort = (reason: string) => void Promise.reject(new Error(reason));
    return {
      id: { name, toString: () => name },
      storage,
      abort,
      getWebSockets: () => [],
      blockConcurrencyWhile: (run: () => unknown) => run(),
    } as unknown as DurableObjectState;
  }
}
