// Implements `quorate voter add`, `remove`, `replace` and `lead`. The leader may refuse a change
// for now, as while a new controller catches up, so we retry and print the reason for waiting. The
// commands keep no state of their own, so each can be interrupted and run again.

import { NOT_POSSIBLE_YET } from "../../client/areas/quorum.ts";
import type { AddVoterRequest, KafkaQuorum, QuorumReplica } from "../../client/generated/types.ts";
import { QuorateError } from "../../client/http/quorate-error.ts";
import { isTemporary } from "../../client/http/verdict.ts";
import type { QuorateClient } from "../../client/quorate-client.ts";
import { awaitsReplacement, observersAmong } from "../../client/sentences/voters.ts";
import { counted, sentencesOf } from "../../client/sentences/words.ts";
import { replacementAdvice } from "../../src/controller/call-data/verification.ts";
import {
  monitorVoters,
  POLL_MS,
  regionLines,
  toleranceLine,
  voterIdsText,
  type Wait,
} from "./voter-state.ts";

/** On Cloudflare, the new controller's region and the port at which bridges offer it. */
export type Placement = Pick<AddVoterRequest, "region" | "port">;

interface VoterChangesOptions {
  readonly placement?: Placement;
  readonly print: (line: string) => void;
  /** Gets the progress of a controller that catches up. Without it, each change is printed. */
  readonly onCatchUp?: ((reason: string) => void) | undefined;
  readonly wait: Wait;
  /** How long to wait without progress. Only pauses count, and catching up restarts the count. */
  readonly timeoutMs: number;
}

/** Why a step cannot be made yet. */
interface Obstacle {
  readonly reason: string;
  /** The end of the log of a controller that catches up. */
  readonly endOffset?: number;
  /** Advice to add to the error if the step times out. */
  readonly advice?: string;
}

const MAX_PAUSE_MS = 2000;
/** The lag, in records, up to which a controller counts as keeping up under load. */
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

  /** `replacedId` is a hosted voter whose region the new controller may take over. */
  async add(id: number, replacedId?: number): Promise<void> {
    const isAdded = await this.#add({ controller_id: id, replaced_controller_id: replacedId });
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
      // Ignore a failure, because an older metadata.version cannot unregister controllers.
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
    // An interrupted run leaves at least one of the two as a voter, so this must be a wrong ID.
    if (voterOf(quorum, oldId) === undefined && voterOf(quorum, newId) === undefined)
      throw notAVoter(quorum, oldId, newId);
    const needsRegion = isHosted(quorum) && this.#options.placement?.region === undefined;
    await this.add(newId, needsRegion ? oldId : undefined);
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

  /**
   * Prints the voters' regions and how many failures the quorum survives, and returns the quorum.
   */
  async printTolerance(): Promise<KafkaQuorum> {
    const state = await monitorVoters(this.#client, this.#options.wait);
    const regions = isHosted(state.quorum) ? await regionLines(this.#client) : [];
    for (const line of [...regions, toleranceLine(state)]) this.#options.print(line);
    return state.quorum;
  }

  /**
   * Gives a hosted voter new storage. An ID has only one Durable Object, so we must delete it
   * first.
   */
  async #replaceStorage(id: number, quorum: KafkaQuorum): Promise<void> {
    const { print, placement } = this.#options;
    const voter = voterOf(quorum, id);
    const otherId = `\`quorate voter replace ${id} <new id>\``;
    if (placement?.region !== undefined)
      throw new Error(
        `A controller cannot keep its id when it moves to another region. Run ${otherId} with --region.`,
      );
    if (voter === undefined) {
      // If the controller is still registered, an earlier run was interrupted after removing it.
      const registered = await this.#client.controllers.list().all();
      if (!registered.some(({ controller_id }) => controller_id === id))
        throw notAVoter(quorum, id, id);
    } else if (quorum.voters.length === 1) {
      throw new Error(
        `Controller ${id} is the only voter, so deleting its storage would lose the metadata. Run ${otherId}.`,
      );
    } else if (await this.#remove(id, voter.directory_id)) {
      print(`Removed controller ${id} from the voters, and deleted its old storage.`);
    }
    await this.add(id);
  }

  /**
   * Replaces a self-hosted voter's directory. An ID cannot be a voter twice, so we wait until the
   * new directory has caught up, remove the voter, and then add it again.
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

  /** Adds a voter. Returns false if the controller was already a voter. */
  async #add(request: AddVoterRequest): Promise<boolean> {
    const id = request.controller_id;
    let isAdded = true;
    await this.#retry(async () => {
      try {
        await this.#client.quorum.addVoter({ ...request, ...this.#options.placement });
        return null;
      } catch (error) {
        if (!hasCode(error, 409) && !hasCode(error, NOT_POSSIBLE_YET)) throw error;
        const quorum = await this.#quorum();
        if (error.errorCode === NOT_POSSIBLE_YET) return joinObstacle(id, quorum, error.message);
        const voter = voterOf(quorum, id);
        // Allow no time margin, or a freshly formatted controller would be reported as already a
        // voter.
        if (!isHosted(quorum) && voter !== undefined && awaitsReplacement(quorum, voter, 0))
          throw new Error(replacementAdvice(id));
        isAdded = false;
        return null;
      }
    });
    return isAdded;
  }

  /** Removes a voter. Returns false if there was nothing to remove. */
  async #remove(id: number, directoryId?: string): Promise<boolean> {
    let isRemoved = true;
    await this.#retry(async () => {
      try {
        await this.#client.quorum.removeVoter(id, { directoryId });
      } catch (error) {
        if (!hasCode(error, 404)) throw error;
        // Kafka's protocol uses the same error for an unknown voter and for removing the last
        // voter.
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

/** Whether the deployment creates and deletes controllers by itself, as on Cloudflare. */
export function isHosted({ bootstrap_endpoints: endpoints }: KafkaQuorum): boolean {
  return endpoints.length > 0;
}

function notAVoter(quorum: KafkaQuorum, oldId: number, newId: number): Error {
  return new Error(
    `Controller ${oldId} is not a voter. The voters are ${voterIdsText(quorum)}. To add a voter, run \`quorate voter add ${newId}\`.`,
  );
}

/** Explains why a controller cannot join yet. `reason` is the message of the leader's refusal. */
function joinObstacle(id: number, quorum: KafkaQuorum, reason: string): Obstacle {
  const [observer] = observersAmong(quorum, [id]);
  if (observer !== undefined) return catchUpOf(observer, quorum) ?? { reason };
  return { reason, advice: isHosted(quorum) ? cancelAdvice(id) : startAdvice(quorum) };
}

/** Removes the advice to retry from a refusal's message, because this command retries by itself. */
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

/** Turns a temporary error into a reason to wait, and rethrows any other error. */
function temporaryObstacle(error: unknown): Obstacle {
  if (!(error instanceof QuorateError) || error.isOutcomeUnknown) throw error;
  if (error.errorCode === NOT_POSSIBLE_YET || isTemporary(error)) return { reason: error.message };
  throw error;
}

function voterOf({ voters }: KafkaQuorum, id: number): QuorumReplica | undefined {
  return voters.find(({ replica_id }) => replica_id === id);
}

/** Describes how far behind an observer is, or returns null if it is keeping up. */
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
