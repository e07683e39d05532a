/** A step of a run: a request for both sides, written with the names of `symbols.ts`. */

import type { ApiName } from "../../../src/protocol/apis.ts";

/** A body in which names stand for the values of each side. */
export type Body = Readonly<Record<string, unknown>>;

export interface RequestStep {
  readonly kind: "request";
  readonly api: ApiName;
  readonly version: number;
  readonly body: Body;
  /** The principal of the Envelope; null for a direct request. */
  readonly principal: Principal | null;
  /** Topics with random replicas: their placement is compared by its properties. */
  readonly placedTopics: ReadonlySet<string>;
  /** Steps that must follow, such as deleting a randomly placed topic. */
  readonly followUps: readonly RequestStep[];
}

/** An Envelope that does not contain a valid request. */
export interface EnvelopeStep {
  readonly kind: "envelope";
  readonly fault: "principal" | "address" | "not-forwardable" | "inner-version" | "inner-bytes";
}

/** Brokers stop their heartbeats until their sessions expire; the others continue. */
interface SessionExpiryStep {
  readonly kind: "silence";
  readonly brokerIds: readonly number[];
}

export type Step = RequestStep | EnvelopeStep | SessionExpiryStep;

export interface Principal {
  readonly type: string;
  readonly name: string;
  readonly tokenAuthenticated: boolean;
}

/** The principal of a connection without authentication, which is a super user here. */
export const ANONYMOUS: Principal = { type: "User", name: "ANONYMOUS", tokenAuthenticated: false };

/** A direct request without random placement. */
export function bareRequest(api: ApiName, version: number, body: Body): RequestStep {
  const placedTopics: ReadonlySet<string> = new Set();
  return { kind: "request", api, version, body, principal: null, placedTopics, followUps: [] };
}

export function describeStep(step: Step): string {
  switch (step.kind) {
    case "silence":
      return `brokers ${step.brokerIds.join(", ")} send no heartbeats until their sessions expire`;
    case "envelope":
      return `Envelope with an invalid ${step.fault}`;
    case "request": {
      const { principal } = step;
      const as = principal === null ? "" : ` as ${principal.type}:${principal.name}`;
      return `${step.api} v${step.version}${as} ${formatJson(step.body)}`;
    }
  }
}

/** Readable JSON: bigints as numbers, bytes as base64. */
export function formatJson(value: unknown): string {
  return JSON.stringify(value, (_, inner: unknown) => {
    if (typeof inner === "bigint") return Number(inner);
    if (isBufferJson(inner)) return `base64:${Buffer.from(inner.data).toString("base64")}`;
    if (inner instanceof Uint8Array) return `base64:${Buffer.from(inner).toString("base64")}`;
    return inner;
  });
}

function isBufferJson(value: unknown): value is { type: "Buffer"; data: number[] } {
  return (
    typeof value === "object" && value !== null && (value as { type?: string }).type === "Buffer"
  );
}
