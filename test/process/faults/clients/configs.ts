/**
 * Reads and changes two configs of topics as registers, over HTTP, and records the outcomes of all
 * clients.
 */

import {
  type ConfigOperation,
  type ConfigOutput,
  type ConfigValues,
  formatConfigs,
} from "../../../sim/linear/config-model.ts";
import { type Exchange, mayStillTakeEffect, type Request } from "../checks/exchanges.ts";
import type { HttpClient } from "./http-client.ts";
import type { Records } from "./records.ts";

export const REGISTERS = ["retention.ms", "flush.ms"] as const;
const DYNAMIC = "DYNAMIC_TOPIC_CONFIG";

interface ReadConfigs {
  readonly values: ConfigValues;
  readonly etag: string;
}

interface Alteration {
  readonly topic: string;
  /** Null resets a register. */
  readonly changes: ConfigValues;
  /** If present, the change requires that the registers still have these values. */
  readonly seen: ReadConfigs | null;
  readonly isKeyed: boolean;
}

export class Configs {
  readonly history: ConfigOperation[] = [];
  readonly #records: Records;
  readonly #valuesByEtag = new Map<string, ConfigValues>();
  readonly #etagByValues = new Map<string, string>();
  #lastValue = 1_000_000;

  constructor(records: Records) {
    this.#records = records;
    records.run.evidence.add("configs.jsonl", () => this.history);
  }

  /** A config value that was not used before. */
  newValue(): string {
    this.#lastValue += 1;
    return String(this.#lastValue);
  }

  /** Reads the registers of an existing topic; null when there was no response. */
  async read(client: HttpClient, topic: string): Promise<ReadConfigs | null> {
    const path = `/topics/${topic}/configs`;
    const { exchange, body } = await client.send({ method: "GET", path, key: null });
    if (exchange.answer === null) return null;
    const { status, etag } = exchange.answer;
    if (status !== 200 || etag === null) return this.#unexpected(exchange);
    const values = valuesOf(body);
    this.#checkEtag(topic, etag, values);
    this.#record({ kind: "read", topic }, { kind: "values", values }, exchange);
    return { values, etag };
  }

  /** Sets and resets registers; null when the outcome is unknown. */
  async alter(client: HttpClient, alteration: Alteration): Promise<ConfigOutput | null> {
    const { topic, changes, seen, isKeyed } = alteration;
    const key = isKeyed ? client.newKey() : null;
    const condition = seen === null ? {} : { ifMatch: seen.etag };
    const { exchange } = await client.send({ ...alterRequest(topic, changes), ...condition, key });
    const output = this.#alterOutput(topic, exchange);
    this.#record(
      { kind: "alter", topic, changes, expected: seen?.values ?? null },
      output,
      exchange,
    );
    const outcome = output === null ? "unknown" : output.kind === "altered" ? "done" : "refused";
    this.#records.changes.push({ kind: "alter", topic, key, outcome, values: changes });
    return output;
  }

  /** Equal values must have equal ETags. */
  #checkEtag(topic: string, etag: string, values: ConfigValues): void {
    const configs = `${topic} ${formatConfigs(values)}`;
    const other = this.#etagByValues.get(configs) ?? etag;
    if (other !== etag) {
      this.#records.run.findings.violations.push(`${configs} has the ETags ${other} and ${etag}`);
    }
    this.#etagByValues.set(configs, etag);
    this.#valuesByEtag.set(`${topic} ${etag}`, values);
  }

  #alterOutput(topic: string, exchange: Exchange): ConfigOutput | null {
    if (exchange.answer === null) return null;
    const { status, etag } = exchange.answer;
    if (status === 204) return { kind: "altered" };
    if (status !== 412 || etag === null) return this.#unexpected(exchange);
    if (mayStillTakeEffect(exchange)) return null;
    return { kind: "stale", values: this.#valuesByEtag.get(`${topic} ${etag}`) ?? null };
  }

  #record(input: ConfigOperation["input"], output: ConfigOutput | null, exchange: Exchange): void {
    const { client, invokedAt, endedAt } = exchange;
    const returnedAt = output === null ? Number.POSITIVE_INFINITY : endedAt;
    this.history.push({ client, input, output, invokedAt, returnedAt });
  }

  #unexpected({ request: { method, path }, attempts }: Exchange): null {
    const response = JSON.stringify(attempts.at(-1)?.end);
    this.#records.run.findings.violations.push(`${method} ${path} got the response ${response}`);
    return null;
  }
}

function alterRequest(topic: string, changes: ConfigValues): Omit<Request, "key"> {
  const path = `/topics/${topic}/configs`;
  const entries = Object.entries(changes);
  const [[name, value] = ["", null]] = entries;
  if (entries.length === 1) {
    if (value === null) return { method: "DELETE", path: `${path}/${name}` };
    return { method: "PUT", path: `${path}/${name}`, body: { value } };
  }
  const data = entries.map(([of, to]) =>
    to === null ? { name: of, operation: "DELETE" } : { name: of, value: to },
  );
  return { method: "POST", path: `${path}:alter`, body: { data } };
}

interface ConfigBody {
  readonly name: string;
  readonly value: string | null;
  readonly source: string;
}

function valuesOf(body: unknown): ConfigValues {
  const { data } = body as { readonly data: readonly ConfigBody[] };
  const isRegister = (name: string): boolean => REGISTERS.some((register) => register === name);
  return Object.fromEntries(
    data
      .filter(({ name, source }) => isRegister(name) && source === DYNAMIC)
      .map(({ name, value }) => [name, value]),
  );
}
