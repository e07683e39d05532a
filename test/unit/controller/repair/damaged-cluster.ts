/** A cluster with a broker, for the tests of damage and repair. */

import { expect } from "vitest";
import { Cluster } from "../../../harness/controller/cluster.ts";
import { creation, joinBroker } from "../kafka/requests.ts";

export class DamagedCluster extends Cluster {
  constructor(controllers = 3, properties: Readonly<Record<string, string>> = {}) {
    const noFencing = { "broker.session.timeout.ms": "600000" };
    super({ seed: 11, controllers, properties: { ...noFencing, ...properties } });
    this.format();
    joinBroker(this, this.connect(this.leader()));
    this.run(100);
  }

  /** The leader, then the other controllers. */
  byRole(): [number, number, number, ...number[]] {
    const leader = this.leader();
    return [leader, ...this.ids.filter((id) => id !== leader)] as [number, number, number];
  }

  createTopic(name: string): void {
    const { topics } = this.connect(this.leader()).call("createTopics", creation(name));
    expect(topics[0]?.errorCode).toBe(0);
  }

  /** The topics in the committed state of a controller, once it has caught up with the leader. */
  topics(id: number): string[] {
    const { endOffset } = this.parts(this.leader()).log;
    const isOpen = (): boolean => this.status(id).role !== "recovering";
    this.runUntil(
      () => isOpen() && this.parts(id).metadata.committedEndOffset >= endOffset,
      `${id} has caught up`,
    );
    const view = this.parts(id).metadata.committedView();
    return view.topics("", 100).map(({ name }) => name);
  }

  faults(id: number): string[] {
    return this.status(id).faults.map(({ name }) => name);
  }

  /** The fields of all log lines of one kind. */
  lines(event: string) {
    return this.logged.filter((line) => line.event === event).map(({ fields }) => fields);
  }
}
