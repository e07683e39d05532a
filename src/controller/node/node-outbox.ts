/** Collects the effects of a batch of events, in order. */

import type { AuditLog } from "../engine/reporting/audit-log.ts";
import type { DenialLog } from "../engine/reporting/denial-log.ts";
import type { EventLog } from "../engine/reporting/event-log.ts";
import type { KafkaConnection } from "../requests/kafka/kafka-connection.ts";
import type { EarlyReply, PartEffect } from "./part-event.ts";

/** The outbox as the parts use it. Only the node takes the effects. */
export type PartOutbox = Omit<NodeOutbox<never>, "take">;

/**
 * `Effect` stands for the replies to gateway calls. `part-event.ts` explains why their type cannot
 * be imported here.
 */
export class NodeOutbox<Effect> {
  #effects: (PartEffect | Effect)[] = [];
  #beforeWrite: EarlyReply[] = [];
  readonly #ready = new Set<KafkaConnection>();

  push(effect: PartEffect | Effect): void {
    this.#effects.push(effect);
  }

  /** Turns the pending log lines and quorum changes into effects. */
  pushReports(
    events: EventLog,
    parts: { readonly denials: DenialLog; readonly audit: AuditLog } | null,
    nowMs: number,
  ): void {
    for (const line of events.take()) this.push({ kind: "log", ...line });
    for (const change of events.takeChanges()) this.push(change);
    if (parts === null) return;
    for (const fields of parts.denials.takeWithinRate(nowMs))
      this.push({ kind: "log", event: "authorization-denied", fields });
    for (const fields of parts.audit.take()) this.push({ kind: "log", event: "audit", fields });
  }

  /** Adds a reply that may be sent before the writes of this event are made (see `SendOrder`). */
  pushBeforeWrite(reply: EarlyReply): void {
    this.#beforeWrite.push(reply);
  }

  /** Removes and returns the replies that may be sent before the writes of this event are made. */
  takeBeforeWrite(): readonly EarlyReply[] {
    if (this.#beforeWrite.length === 0) return this.#beforeWrite;
    const replies = this.#beforeWrite;
    this.#beforeWrite = [];
    return replies;
  }

  /** Marks a connection that has responses to send. */
  markReady(connection: KafkaConnection): void {
    this.#ready.add(connection);
  }

  remove(connection: KafkaConnection): void {
    this.#ready.delete(connection);
  }

  /**
   * Removes and returns all effects, with one write for each connection that has responses. The
   * writes come first, because clients wait for them and a call to another process takes longer.
   */
  take(): (PartEffect | Effect)[] {
    const writes: PartEffect[] = [];
    for (const connection of this.#ready) {
      const bytes = connection.takeReady();
      if (bytes !== null) {
        writes.push({ kind: "write", connectionId: connection.connectionId, bytes });
      }
    }
    if (this.#ready.size > 0) this.#ready.clear();
    const effects = writes.length > 0 ? [...writes, ...this.#effects] : this.#effects;
    this.#effects = [];
    return effects;
  }
}
