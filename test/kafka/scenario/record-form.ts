/** Normalizes metadata records, so that equal runs have equal records. */

import type { Json } from "../../../src/protocol/json-form.ts";
import type { LoggedRecord } from "./metadata-log.ts";
import type { Symbols } from "./symbols.ts";

export interface RecordLine {
  /** The subject of the record. Records with the same subject have the same order in all runs. */
  readonly key: string;
  readonly text: string;
}

interface Fields {
  [field: string]: Json;
}

/** Topics with random replicas have this prefix. */
const RANDOM_PLACEMENT = /^placed/;

/** Formats the records of one run as lines, in log order. */
export class RecordForm {
  readonly #symbols: Symbols;
  readonly #topics = new Map<Json, string>();

  constructor(symbols: Symbols) {
    this.#symbols = symbols;
  }

  line({ type, version, data }: LoggedRecord): RecordLine {
    if (type === "topic") this.#topics.set(data.topicId ?? null, String(data.name));
    const topic = this.#topics.get(data.topicId ?? null) ?? "";
    const named = this.#named(type, RANDOM_PLACEMENT.test(topic) ? withoutPlacement(data) : data);
    return { key: keyOf(type, named), text: `${type} v${version} ${JSON.stringify(named)}` };
  }

  #named(type: string, data: LoggedRecord["data"]): Fields {
    const named = this.#deep(data) as Fields;
    if ("brokerEpoch" in named) {
      named.brokerEpoch = this.#symbols.brokerEpoch(data.brokerId, data.brokerEpoch) as Json;
    }
    if (Array.isArray(named.features)) {
      // The iteration order of Java's immutable maps is random in each process.
      named.features = (named.features as Fields[]).sort((a, b) =>
        String(a.name) < String(b.name) ? -1 : 1,
      );
    }
    switch (type) {
      case "registerController":
        named.controllerId = this.#symbols.controller(Number(data.controllerId));
        named.endPoints = this.#addresses(data.endPoints ?? null);
        return named;
      case "leaderChange":
        named.leaderId = this.#symbols.controller(Number(data.leaderId));
        named.grantingVoters = "<a majority>";
        return named;
      case "kraftVoters":
        named.voters = this.#voters(data.voters as unknown as Fields[]);
        return named;
      case "delegationToken":
        return { ...named, ...sinceIssue(data) };
      default:
        return named;
    }
  }

  #voters(voters: readonly Fields[]): Json {
    return voters
      .map((voter) => ({
        ...(this.#deep(voter) as Fields),
        voterId: this.#symbols.controller(Number(voter.voterId)),
        endpoints: this.#addresses(voter.endpoints ?? null),
      }))
      .sort((a, b) => (a.voterId < b.voterId ? -1 : 1));
  }

  #addresses(endpoints: Json): Json {
    // Names are strings, so a port needs quotes.
    const quoted = JSON.stringify(endpoints).replace(/"port":(\d+)/g, '"port":"$1"');
    return JSON.parse(this.#symbols.inText(quoted)) as Json;
  }

  #deep(value: Json): Json {
    if (typeof value === "string") return this.#symbols.text(value);
    if (Array.isArray(value)) return value.map((each) => this.#deep(each));
    if (value === null || typeof value !== "object") return value;
    return Object.fromEntries(
      Object.entries(value).map(([name, each]) => [name, this.#deep(each)]),
    );
  }
}

function keyOf(type: string, data: Fields): string {
  if (data.topicId !== undefined) return `partition ${data.topicId} ${data.partitionId ?? ""}`;
  if (data.brokerId !== undefined) return `broker ${data.brokerId}`;
  if (data.controllerId !== undefined) return `controller ${data.controllerId}`;
  if (type === "config") return `config ${data.resourceType} ${data.resourceName} ${data.name}`;
  return `${type} ${data.id ?? ""}`;
}

/** Keeps the number of replicas, and whether the leader is the first one. */
function withoutPlacement(data: LoggedRecord["data"]): LoggedRecord["data"] {
  const replicas = data.replicas as number[] | undefined;
  if (replicas === undefined) return data;
  const isr = data.isr as number[];
  return {
    ...data,
    replicas: `${new Set(replicas).size} brokers`,
    isr: isr.join() === replicas.join() ? "all of them" : isr,
    leader: data.leader === replicas[0] ? "the first" : (data.leader ?? null),
    directories: `${(data.directories as string[]).length} directories`,
  };
}

/**
 * The lifetime of a token in whole minutes, because it is renewed and expired shortly after it was
 * issued.
 */
function sinceIssue(data: LoggedRecord["data"]): Fields {
  const since = (timestamp: Json | undefined): string =>
    minutesAfterIssue(Number(data.issueTimestamp), Number(timestamp));
  return {
    issueTimestamp: "<issued>",
    maxTimestamp: since(data.maxTimestamp),
    expirationTimestamp: since(data.expirationTimestamp),
  };
}

export function minutesAfterIssue(issuedMs: number, thenMs: number): string {
  return `<issued> + ${Math.round((thenMs - issuedMs) / 60_000)} min`;
}
