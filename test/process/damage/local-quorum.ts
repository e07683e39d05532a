/** A quorum of `quorate start` whose files a test damages between two runs. */

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFailed, onTestFinished } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { type RunningQuorum, type StartOptions, start } from "../../../host/local/start.ts";
import { parseEvent } from "../../../host/output/log-event.ts";
import { findDatabase } from "../../../host/storage/databases/controller-databases.ts";
import { NodeSql } from "../../../host/storage/databases/node-sql.ts";
import { MAIN } from "../../harness/command.ts";
import { signalAll, workerdProcessesIn } from "../../harness/controller-process.ts";
import { startArguments } from "../../support/command.ts";
import { storeState } from "../../support/store-state.ts";

/** Only ends a test that hangs. */
export const EVENTUALLY = { timeout: 60_000, interval: 20 };
const IDS = [1, 2, 3];
const MAX_SHOWN_LINES = 60;
const CONFIG = "configs/consumer.session.timeout.ms";

export class LocalQuorum {
  /** The output of all runs. */
  readonly lines: string[] = [];
  readonly data: string;
  readonly #options: StartOptions;
  #running: RunningQuorum | null = null;
  #clusterId = "";

  private constructor(options: StartOptions) {
    this.#options = options;
    this.data = options.data;
  }

  /** Creates a cluster, which runs until `crash` or the end of the test. */
  static async create(processes = true): Promise<LocalQuorum> {
    const quorum = new LocalQuorum({
      ...(await startArguments()),
      processes,
      program: MAIN,
      firstPauseMs: 50,
    });
    onTestFinished(() => quorum.crash());
    onTestFailed(() => void process.stderr.write(quorum.lines.slice(-MAX_SHOWN_LINES).join("\n")));
    await quorum.start();
    return quorum;
  }

  async start(options: Partial<StartOptions> = {}): Promise<void> {
    Object.assign(this.#options, options);
    this.#running = await start(this.#options, (line) => this.lines.push(line));
    this.#clusterId = this.#running.clusterId;
  }

  /**
   * Ends all processes, and leaves the databases as a crash does: a stop would merge their
   * write-ahead logs.
   */
  async crash(): Promise<void> {
    if (this.#running === null) return;
    signalAll(workerdProcessesIn(this.data), "SIGSTOP");
    const files = IDS.flatMap((id) => findDatabase(this.data, id) ?? [])
      .flatMap((path) => [path, `${path}-wal`])
      .filter(existsSync)
      .map((path) => ({ path, bytes: readFileSync(path) }));
    await this.#running.close();
    this.#running = null;
    for (const { path, bytes } of files) writeFileSync(path, bytes);
  }

  folderOf(id: number): string {
    return join(this.data, `processes/controller-${id}/quorate`);
  }

  databaseOf(id: number): string {
    return findDatabase(this.data, id) ?? "";
  }

  signal(id: number, signal: NodeJS.Signals): void {
    signalAll(workerdProcessesIn(this.folderOf(id)), signal);
  }

  /** The events with this name so far. */
  events(name: string): Readonly<Record<string, unknown>>[] {
    return this.lines
      .flatMap((line) => parseEvent(line) ?? [])
      .filter(({ event }) => event === name);
  }

  /** Waits until a controller has ended a fault. */
  async healed(controllerId: number, fault: string): Promise<void> {
    await expect
      .poll(() => this.events("fault-cleared"), EVENTUALLY)
      .toContainEqual(expect.objectContaining({ controllerId, fault }));
  }

  /** A client of the gateway of a controller. */
  client(id: number): QuorateClient {
    return new QuorateClient({ url: this.#urlOf(id), clusterId: this.#clusterId });
  }

  /**
   * Repeats a request below the cluster until it gets a response other than 503, and returns its
   * body.
   */
  async request<T>(id: number, method: string, path: string, body?: object): Promise<T> {
    const url = `${this.#urlOf(id)}/kafka/v3/clusters/${this.#clusterId}${path}`;
    const headers = { "Content-Type": "application/json" };
    const init = { method, headers, body: body === undefined ? null : JSON.stringify(body) };
    let result = { status: 503, text: "" };
    const send = async (): Promise<number> => {
      const response = await fetch(url, init);
      result = { status: response.status, text: await response.text() };
      return result.status;
    };
    await expect.poll(send, EVENTUALLY).not.toBe(503);
    expect(result.status, result.text).toBeLessThan(300);
    return JSON.parse(result.text || "null");
  }

  /** Sets a config of a group. */
  async put(id: number, group: string, value = "50000"): Promise<void> {
    await this.request(id, "PUT", `/groups/${group}/${CONFIG}`, { value });
  }

  async get(id: number, group: string, query = ""): Promise<string> {
    const path = `/groups/${group}/${CONFIG}${query}`;
    return (await this.request<{ value: string }>(id, "GET", path)).value;
  }

  async leaderId(askedId = 1): Promise<number> {
    return (await this.request<{ leader_id: number }>(askedId, "GET", "/quorum")).leader_id;
  }

  /** Waits until all voters have the whole log. */
  async caughtUp(): Promise<void> {
    const lags = async () => (await this.client(1).quorum.get()).value.voters.map(({ lag }) => lag);
    await expect.poll(lags, EVENTUALLY).toEqual([0, 0, 0]);
  }

  /**
   * Gives a controller a longer log than the other follower has, and suspends the leader until it
   * is replaced.
   */
  async elect(id: number): Promise<void> {
    for (let old = await this.leaderId(id); old !== id; old = await this.leaderId(id)) {
      const [third = 0] = othersOf(id).filter((other) => other !== old);
      this.signal(third, "SIGSTOP");
      for (const value of ["50001", "50002", "50003"]) await this.put(id, "election", value);
      this.signal(old, "SIGSTOP");
      this.signal(third, "SIGCONT");
      await this.put(id, "election");
      this.signal(old, "SIGCONT");
    }
  }

  /** Uses the database of a stopped controller. Afterwards all its data is in the main file. */
  withDatabase<T>(id: number, use: (sql: NodeSql) => T): T {
    const sql = new NodeSql(this.databaseOf(id));
    try {
      return use(sql);
    } finally {
      sql.close();
    }
  }

  /**
   * Flips a bit in the newest version of a row of the state. `positionIn` chooses the byte of the
   * value.
   */
  flipState(id: number, keyPattern: string, positionIn: (value: Buffer) => number): void {
    this.withDatabase(id, (sql) => {
      storeState(sql);
      const newest = "SELECT key, offset, value FROM state WHERE key LIKE ? ORDER BY offset DESC";
      const { key = "", offset = 0, value } = sql.all(newest, keyPattern)[0]!;
      const bytes = Buffer.from(value as Uint8Array);
      bytes[positionIn(bytes)]! ^= 1;
      sql.exec("UPDATE state SET value = ? WHERE key = ? AND offset = ?", bytes, key, offset);
    });
  }

  #urlOf(id: number): string {
    const { httpPort, processes } = this.#options;
    return `http://127.0.0.1:${httpPort + (processes ? id - 1 : 0)}`;
  }
}

export function othersOf(id: number): number[] {
  return IDS.filter((other) => other !== id);
}

/** Flips a bit in a file: at a position, or in the first occurrence of a text. */
export function flip(path: string, at: number | string, mask = 1): void {
  const bytes = readFileSync(path);
  const position = typeof at === "number" ? at : bytes.indexOf(at);
  expect(position).toBeGreaterThanOrEqual(0);
  bytes[position]! ^= mask;
  writeFileSync(path, bytes);
}
