/** Compares what brokers are told with the committed log, at that time and later. */

import type {
  ChangeIsrsRequest,
  KafkaIsrChangeResultList,
} from "../../../../client/quorate-client.ts";
import type { MetadataRecord } from "../../../../src/protocol/metadata-record.ts";
import { UNFENCE } from "../../../../src/state/brokers/broker-writer.ts";
import type { Answered, HttpWorld } from "../world.ts";

/** After these the guide tells a leader to stop waiting for the follower. */
const FINAL_ERRORS: readonly unknown[] = ["INELIGIBLE_REPLICA", "INVALID_REQUEST"];

export class BrokerResponses {
  readonly #world: HttpWorld;
  readonly #incarnations = new Set<string>();
  /** The reported incarnation IDs, in Kafka's form. */
  readonly #reported = new Set<string>();
  /** The reported processes that have been unfenced since. */
  readonly #survivors = new Set<string>();
  #lastEarlyFencingMs = Number.NEGATIVE_INFINITY;
  readonly #stoppedEpochs = new Set<number>();
  /** By topic id, partition and partition epoch. */
  readonly #committedIsrs = new Map<string, readonly number[]>();
  /** The same for the ISRs that refused expansions would have made. */
  readonly #refusedIsrs = new Map<string, readonly number[]>();

  constructor(world: HttpWorld) {
    this.#world = world;
    world.responseListeners.push((answered) => this.#onResponse(answered));
    world.committed.listeners.push((records, cause) => {
      if (cause?.reason === "crash-reported") this.#checkReported(cause.brokerId!);
      for (const record of records) this.#onCommitted(record);
    });
  }

  /** A session reports this itself, because it can get the response over its socket. */
  onShutDown(id: number, epoch: number): void {
    this.#stoppedEpochs.add(epoch);
    this.#checkStopped(id);
  }

  onReport(incarnationId: string): void {
    this.#reported.add(Buffer.from(incarnationId.replaceAll("-", ""), "hex").toString("base64url"));
  }

  /**
   * False if the process has returned from a fencing after a report, or another report has just had
   * its effect. A report that was lost or ignored is no excuse.
   */
  mustBelieveReport(id: number): boolean {
    const { committed, clock, plan } = this.#world;
    if (this.#survivors.has(committed.view.broker(id)!.incarnationId)) return false;
    return clock.elapsedMs - this.#lastEarlyFencingMs >= plan.sessionMs;
  }

  #checkReported(id: number): void {
    this.#lastEarlyFencingMs = this.#world.clock.elapsedMs;
    if (!this.#reported.has(this.#world.committed.view.broker(id)!.incarnationId))
      this.#world.fail("report-spares-successor", `broker ${id} is fenced for another process`);
  }

  #onResponse({ name, body, status, text }: Answered): void {
    const [, id, route] = /^POST \/brokers\/(\d+)\/(.*)/.exec(name) ?? [];
    if (id === undefined) return;
    const request = JSON.parse(body);
    const response = JSON.parse(text);
    const isRegistered =
      this.#world.committed.view.broker(Number(id))?.epoch === request.broker_epoch;
    if (isRegistered && status >= 400 && status < 500 && status !== 429)
      this.#world.fail("refusal-is-true", `${name} of the registered process gets ${text}`);
    if (response.should_shut_down) this.onShutDown(Number(id), request.broker_epoch);
    if (route === "isr-changes" && status === 200) this.#onIsrResults(request, response);
  }

  #onIsrResults({ partitions }: ChangeIsrsRequest, { data }: KafkaIsrChangeResultList): void {
    for (const [i, { topic_id, partition_id, partition_epoch, isr }] of partitions.entries()) {
      // The controller itself can make the same change as a refused shrink.
      const isExpansion = isr.some((member) => member.broker_epoch !== undefined);
      if (!isExpansion || !FINAL_ERRORS.includes(data[i]?.error)) continue;
      this.#world.coverage.count("expansion refused");
      const key = keyOf(topic_id, partition_id, partition_epoch + 1);
      const ids = isr.map((member) => member.broker_id);
      this.#refusedIsrs.set(key, ids);
      if (this.#committedIsrs.get(key)?.join() === ids.join())
        this.#world.fail("refusal-is-true", `${key} has the ISR ${ids}, but got ${data[i]?.error}`);
    }
  }

  #onCommitted({ type, data }: MetadataRecord): void {
    const world = this.#world;
    if (type === "registerBroker") {
      if (this.#incarnations.has(data.incarnationId))
        world.fail("applied-once", `a process of broker ${data.brokerId} is registered twice`);
      this.#incarnations.add(data.incarnationId);
    }
    if (type === "brokerRegistrationChange") {
      this.#checkStopped(data.brokerId);
      const { incarnationId } = world.committed.view.broker(data.brokerId)!;
      if (data.fenced === UNFENCE && this.#reported.has(incarnationId))
        this.#survivors.add(incarnationId);
    }
    if (type !== "partitionChange") return;
    const { isr, partitionEpoch } = world.committed.view.partition(data.topicId, data.partitionId)!;
    const key = keyOf(data.topicId, data.partitionId, partitionEpoch);
    this.#committedIsrs.set(key, isr);
    if (this.#refusedIsrs.get(key)?.join() === isr.join())
      world.fail("refusal-is-final", `${key} gets the ISR ${isr}, which was refused`);
  }

  #checkStopped(id: number): void {
    const broker = this.#world.committed.view.broker(id);
    if (broker?.fenced === false && this.#stoppedEpochs.has(broker.epoch))
      this.#world.fail("shutdown-is-final", `broker ${id} is unfenced after its shutdown`);
  }
}

function keyOf(topicId: string, partitionId: number, partitionEpoch: number): string {
  return `${topicId}/${partitionId} in partition epoch ${partitionEpoch}`;
}
