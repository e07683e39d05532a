// `quorate voter add`, `remove`, `replace` and `lead`. They keep no state of their own, so each can
// be interrupted and repeated.

import { NOT_POSSIBLE_YET } from "../../client/areas/quorum.ts";
import type { AddVoterRequest, KafkaQuorum, QuorumReplica } from "../../client/generated/types.ts";
import { QuorateError } from "../../client/http/quorate-error.ts";
import { isTemporary } from "../../client/http/verdict.ts";
import type { QuorateClient } from "../../client/quorate-client.ts";
import { awaitsReplacement, observersAmong } from "../../client/sentences/voters.ts";
import { counted, sentencesOf } from "../../client/sentences/words.ts";
import { replacementAdvice } from "../../src/controller/call-data/verification.ts";
import { monitorVoters, POLL_MS, toleranceLine, voterIdsText, type Wait } from "./voter-state.ts";

/** Where a deployment on Cloudflare creates a new controller, or where one on a machine listens. */
export type Placement = Pick<AddVoterRequest, "region" | "port">;

interface VoterChangesOptions {
  readonly placement?: Placement;
  readonly print: (line: string) => void;
  /** Gets the progress of a controller that catches up. Without it, each change is printed. */
  readonly onCatchUp?: ((reason: string) => void) | undefined;
  readonly wait: Wait;
  /**
   * The sum of the pauses between attempts, during which a joining controller gets no further
   * record.
   */
  readonly timeoutMs: number;
}

/** Why a step cannot be made yet. */
interface Obstacle {
  readonly reason: string;
  /** The end of the log of a controller that catches up. */
  readonly endOffset?: number;
  /** For the error after the timeout. */
  readonly advice?: string;
}

const MAX_PAUSE_MS = 2000;
/** In records. A controller that keeps up under load is less far behind. */
const MAX_LAG = 1000;

export class VoterChanges {
  readonly #client: QuorateClient;
  readonly #options: VoterChangesOptions;
  #waitedMs = 0;
  #hasContact = false;

  constructor(client: QuorateClient, options: VoterChangesOptions) {
    this.#client = client;
    const wait: Wait = (delayMs) => {
      this.#waitedMs += delayMs;
      return options.wait(delayMs);
    };
    this.#options = { ...options, wait };
  }

  async add(id: number): Promise<void> {
    const isAdded = await this.#add(id);
    this.#options.print(`Controller ${id} is ${isAdded ? "now" : "already"} a voter.`);
  }

  async remove(id: number): Promise<void> {
    const { print } = this.#options;
    const quorum = await this.#quorum();
    if (!(await this.#remove(id)))
      print(`Controller ${id} is not a voter, so there is nothing to remove.`);
    else if (isHosted(quorum)) {
      const state = voterOf(quorum, id) === undefined ? "not" : "no longer";
      print(`Controller ${id} is ${state} a voter, and its storage is deleted.`);
      // An older metadata.version has no record for that.
      await this.#client.controllers.unregister(id).catch(() => null);
    } else {
      print(
        `Controller ${id} is no longer a voter. Stop it, and remove it from controller.quorum.bootstrap.servers of all nodes.`,
      );
    }
  }

  async replace(oldId: number, newId: number): Promise<void> {
    const quorum = await this.#quorum();
    if (oldId === newId)
      return isHosted(quorum) ? this.#replaceStorage(oldId, quorum) : this.#replaceDirectory(oldId);
    // Neither is a voter only after a mistake: the new voter is added first.
    if (voterOf(quorum, oldId) === undefined && voterOf(quorum, newId) === undefined)
      throw notAVoter(quorum, oldId, newId);
    await this.add(newId);
    await this.remove(oldId);
  }

  async lead(id: number): Promise<void> {
    await this.#retry(async () => {
      try {
        const { value } = await this.#client.quorum.transferLeadership(id);
        this.#options.print(`Controller ${id} leads in epoch ${value.leader_epoch}.`);
        return null;
      } catch (error) {
        if (!hasCode(error, 404)) throw error;
        const voters = voterIdsText(await this.#quorum());
        throw new Error(`${error.message} The voters are ${voters}.`, { cause: error });
      }
    });
  }

  /** Returns the quorum that the line describes. */
  async printTolerance(): Promise<KafkaQuorum> {
    const state = await monitorVoters(this.#client, this.#options.wait);
    this.#options.print(toleranceLine(state));
    return state.quorum;
  }

  /** An id has one object or process, so the voter is deleted before its successor can catch up. */
  async #replaceStorage(id: number, quorum: KafkaQuorum): Promise<void> {
    const { print, placement } = this.#options;
    const voter = voterOf(quorum, id);
    const otherId = `\`quorate voter replace ${id} <new id>\``;
    if (placement?.region !== undefined)
      throw new Error(
        `A controller cannot keep its id when it moves to another region. Run ${otherId} with --region.`,
      );
    if (voter === undefined) {
      // An interrupted command has left the registration.
      const registered = await this.#client.controllers.list().all();
      if (!registered.some(({ controller_id }) => controller_id === id))
        throw notAVoter(quorum, id, id);
    } else if (quorum.voters.length === 1) {
      throw new Error(`Controller ${id} is the only voter, and has the only log. Run ${otherId}.`);
    } else if (await this.#remove(id, voter.directory_id)) {
      print(
        `The directory ${voter.directory_id} of controller ${id} is no longer a voter, and is deleted.`,
      );
    }
    await this.add(id);
  }

  /**
   * One id cannot be listed twice, so the voter is removed first, but only when its new directory
   * has the log.
   */
  async #replaceDirectory(id: number): Promise<void> {
    const { print, wait } = this.#options;
    const { quorum, isRunning } = await monitorVoters(this.#client, wait);
    const voter = voterOf(quorum, id);
    if (voter === undefined) return this.add(id);
    if (isRunning(voter)) {
      print(
        `Controller ${id} runs as a voter with the directory ${voter.directory_id}, so nothing needs to be replaced. To give it another directory, stop the controller, start it with a new one, and repeat this command.`,
      );
      return;
    }
    await this.#retry(async () => {
      const { quorum: now, isRunning: fetches } = await monitorVoters(this.#client, wait, [id]);
      const observer = observersAmong(now, [id]).find(fetches);
      if (observer !== undefined) return catchUpOf(observer, now);
      return {
        reason: `Controller ${id} has not contacted the leader with a newly formatted directory.`,
        advice: startAdvice(now),
      };
    });
    if (await this.#remove(id, voter.directory_id))
      print(`The directory ${voter.directory_id} of controller ${id} is no longer a voter.`);
    await this.add(id);
  }

  /** False if the controller was a voter before. */
  async #add(id: number): Promise<boolean> {
    let isAdded = true;
    await this.#retry(async () => {
      try {
        await this.#client.quorum.addVoter({ controller_id: id, ...this.#options.placement });
        return null;
      } catch (error) {
        if (!hasCode(error, 409) && !hasCode(error, NOT_POSSIBLE_YET)) throw error;
        const quorum = await this.#quorum();
        if (error.errorCode === NOT_POSSIBLE_YET) return joinObstacle(id, quorum, error.message);
        const voter = voterOf(quorum, id);
        // With a margin, a controller that has just been formatted would be reported as a voter.
        if (!isHosted(quorum) && voter !== undefined && awaitsReplacement(quorum, voter, 0))
          throw new Error(replacementAdvice(id));
        isAdded = false;
        return null;
      }
    });
    return isAdded;
  }

  /** False if the controller was no voter before. */
  async #remove(id: number, directoryId?: string): Promise<boolean> {
    let isRemoved = true;
    await this.#retry(async () => {
      try {
        await this.#client.quorum.removeVoter(id, { directoryId });
      } catch (error) {
        if (!hasCode(error, 404)) throw error;
        // Kafka's protocol has the same error for the only voter.
        const { voters } = await this.#quorum();
        if (voters.length === 1 && voters[0]?.replica_id === id)
          throw new Error(`Controller ${id} is the only voter. Add another one first.`);
        isRemoved = false;
      }
      return null;
    });
    return isRemoved;
  }

  /** Repeats a step until it returns null, and prints each new reason to wait. */
  async #retry(step: () => Promise<Obstacle | null>): Promise<void> {
    const { print, onCatchUp, wait, timeoutMs } = this.#options;
    // Outside the loop, so that a wrong URL fails at once.
    if (!this.#hasContact) await this.#quorum();
    let last: Obstacle | null = null;
    let progressMs = this.#waitedMs;
    for (let pauseMs = POLL_MS; ; pauseMs = Math.min(2 * pauseMs, MAX_PAUSE_MS)) {
      const obstacle = await step().catch(temporaryObstacle);
      if (obstacle === null) return;
      const { reason, endOffset = -1, advice = [] } = obstacle;
      if (endOffset > (last?.endOffset ?? -1)) progressMs = this.#waitedMs;
      if (this.#waitedMs - progressMs >= timeoutMs) {
        const end = "Repeat the command to continue; --timeout sets how long it waits.";
        throw new Error([reason, advice, end].flat().join(" "));
      }
      if (endOffset >= 0 && onCatchUp) onCatchUp(reason);
      else if (reason !== last?.reason) print(`Waiting: ${withoutAdvice(reason)}`);
      last = obstacle;
      await wait(pauseMs);
    }
  }

  async #quorum(): Promise<KafkaQuorum> {
    const { value } = await this.#client.quorum.get();
    this.#hasContact = true;
    return value;
  }
}

/** Whether the host creates and deletes the controllers. */
export function isHosted({ bootstrap_endpoints: endpoints }: KafkaQuorum): boolean {
  return endpoints.length > 0;
}

function notAVoter(quorum: KafkaQuorum, oldId: number, newId: number): Error {
  return new Error(
    `Controller ${oldId} is not a voter. The voters are ${voterIdsText(quorum)}. To add a voter, run \`quorate voter add ${newId}\`.`,
  );
}

/** `reason` is that of the refusal. */
function joinObstacle(id: number, quorum: KafkaQuorum, reason: string): Obstacle {
  const [observer] = observersAmong(quorum, [id]);
  if (observer !== undefined) return catchUpOf(observer, quorum) ?? { reason };
  return { reason, advice: isHosted(quorum) ? cancelAdvice(id) : startAdvice(quorum) };
}

/** A refusal tells the caller of the API to try again, which this command does by itself. */
function withoutAdvice(reason: string): string {
  const isFact = (text: string, index: number) => index === 0 || !/\b(retry|repeat)\b/i.test(text);
  return sentencesOf(reason).filter(isFact).join(" ");
}

function cancelAdvice(id: number): string {
  return `To give up and delete the controller, run \`quorate voter remove ${id}\`.`;
}

function hasCode(error: unknown, errorCode: number): error is QuorateError {
  return error instanceof QuorateError && error.errorCode === errorCode;
}

/** Throws other errors. */
function temporaryObstacle(error: unknown): Obstacle {
  if (!(error instanceof QuorateError) || error.isOutcomeUnknown) throw error;
  if (error.errorCode === NOT_POSSIBLE_YET || isTemporary(error)) return { reason: error.message };
  throw error;
}

function voterOf({ voters }: KafkaQuorum, id: number): QuorumReplica | undefined {
  return voters.find(({ replica_id }) => replica_id === id);
}

/** Null for an observer that keeps up. */
function catchUpOf(observer: QuorumReplica, quorum: KafkaQuorum): Obstacle | null {
  const { replica_id: id, log_end_offset: endOffset, lag } = observer;
  if (endOffset > 0 && lag <= MAX_LAG) return null;
  const reason =
    endOffset > 0
      ? `Controller ${id} is at offset ${endOffset} of ${quorum.high_watermark}, ${counted(lag, "record")} behind.`
      : `Controller ${id} has no records yet. It may be loading a snapshot.`;
  return { reason, endOffset, advice: `Check the log of controller ${id}.` };
}

function startAdvice({ cluster_id }: KafkaQuorum): string {
  return `Check the id. Format a new controller with \`quorate format --config <file> --cluster-id ${cluster_id} --no-initial-controllers\`, with the voters in controller.quorum.bootstrap.servers, and start it with \`quorate controller <file>\`.`;
}
