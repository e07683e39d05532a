/**
 * A cluster in which chosen controllers store a wrong value with valid checksums, as a faulty build
 * would.
 */

import { expect, onTestFinished, vi } from "vitest";
import type { NodeEvent } from "../../../../src/controller/node/node-event.ts";
import { configRow } from "../../../../src/state/table/rows/small-rows.ts";
import { WriteBehindStore } from "../../../../src/state/table/write-behind-store.ts";
import { SnapshotCluster } from "../storage/snapshot-cluster.ts";

const CONFIG = "retention.ms";
const SET = 0;
const DELETE = 1;
export const RIGHT_VALUE = "1000";

/** The controller that handles an event or starts. */
let runningId = -1;

export class DivergingCluster extends SnapshotCluster {
  /** The controllers that store their own id as the value of the config. */
  readonly faulty = new Set<number>();

  constructor(properties: Readonly<Record<string, string>> = {}, workBudget?: number) {
    super(properties, workBudget);
    const { faulty } = this;
    const { putAll } = WriteBehindStore.prototype;
    const spy = vi.spyOn(WriteBehindStore.prototype, "putAll");
    spy.mockImplementation(function (this: WriteBehindStore, offset, rows) {
      const value = configRow.encode({ name: CONFIG, value: String(runningId) });
      const isWrong = (key: string) => faulty.has(runningId) && key.endsWith(CONFIG);
      putAll.call(
        this,
        offset,
        rows.map((row) => (isWrong(row.key) && row.value !== null ? { ...row, value } : row)),
      );
    });
    onTestFinished(() => spy.mockRestore());
    this.createTopics(3);
  }

  override start(...parameters: Parameters<SnapshotCluster["start"]>): void {
    [runningId] = parameters;
    super.start(...parameters);
  }

  override deliver(id: number, ...events: readonly NodeEvent[]): void {
    runningId = id;
    super.deliver(id, ...events);
  }

  /** Sets the config, for which the given controllers store a wrong value once. */
  setConfig(...wrongIds: readonly number[]): void {
    const added = wrongIds.filter((id) => !this.faulty.has(id));
    for (const id of added) this.faulty.add(id);
    this.#alterConfig(DELETE);
    this.#alterConfig(SET);
    for (const id of added) this.faulty.delete(id);
  }

  /** Has a controller write a snapshot of its state, and with it the buffered rows. */
  snapshotAt(id: number): void {
    const { storageTasks, metadata } = this.parts(id);
    storageTasks.generator.request(metadata.committedEndOffset);
    this.deliver(id, { kind: "tick" });
    this.run(10);
    expect(storageTasks.snapshots.latest?.endOffset).toBe(metadata.committedEndOffset);
  }

  /** The value of the config at each controller. */
  values(): (string | undefined)[] {
    return this.ids.map((id) =>
      this.parts(id).metadata.committedView().configs(2, "t0").get(CONFIG),
    );
  }

  /** The log events with these names, as "<event>: <detail>". */
  events(...names: readonly string[]): string[] {
    return this.logged
      .filter(({ event }) => names.includes(event))
      .map(({ event, fields }) => `${event}: ${fields.detail ?? fields.voters ?? ""}`);
  }

  faultsOf(id: number): string[] {
    return (this.status(id).faults ?? []).map(({ name }) => name);
  }

  /** The outcome of a verification on request, by controller. */
  verify(): string[] {
    const sender = { requestId: "verify", host: "127.0.0.1", credentials: null };
    const leader = this.leader();
    for (let starts = true; ; starts = false) {
      const reply = this.api(leader, { kind: "verify", sender, starts });
      if (reply.kind !== "verification" || reply.report === null) return [reply.kind];
      if (reply.report.isComplete) return reply.report.voters.map(({ state }) => state);
      this.run(10);
    }
  }

  #alterConfig(configOperation: number): void {
    const configs = [{ name: CONFIG, configOperation, value: RIGHT_VALUE }];
    const request = {
      resources: [{ resourceType: 2, resourceName: "t0", configs }],
      validateOnly: false,
    };
    expect(this.stream.call("incrementalAlterConfigs", request).responses[0]?.errorCode).toBe(0);
    this.run(300);
  }
}
