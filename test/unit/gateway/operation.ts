/** Creates requests from operation ids, according to the route table. */

import { snapshotName } from "../../../src/controller/call-data/snapshots.ts";
import { oldestReadableOffset } from "../../../src/controller/requests/reads/queries/view-at-offset.ts";
import { ROUTES } from "../../../workers/gateway/route-table.ts";
import {
  type Example,
  FIRST_OFFSET,
  LAST_OFFSET,
  LAST_TOKEN,
  LATEST_SNAPSHOT,
} from "./every-operation.ts";
import type { LiveGateway } from "./live-gateway.ts";

export function routeOf(operationId: string) {
  const route = ROUTES.find((one) => one.operationId === operationId);
  if (route === undefined) throw new Error(`there is no operation ${operationId}`);
  return route;
}

/** Returns the request of an example. */
export function requestOf(
  gateway: LiveGateway,
  { operationId, params = {}, query = {}, headers = {}, body }: Example,
): { readonly target: string; readonly init: RequestInit } {
  const route = routeOf(operationId);
  const token = params.token_id === LAST_TOKEN ? { token_id: gateway.tokenId } : {};
  const named: Readonly<Record<string, string | number>> = {
    cluster_id: gateway.cluster.document.clusterId,
    ...params,
    ...token,
  };
  const path = route.path
    .replaceAll(/\{(\w+)\}/g, (_, name: string) => encodeURIComponent(named[name] ?? ""))
    .replace(LATEST_SNAPSHOT, () => latestSnapshot(gateway));
  const values = Object.entries(query).map(([name, value]) => [name, withOffset(gateway, value)]);
  const text = new URLSearchParams(Object.fromEntries(values)).toString();
  const init: RequestInit = { method: route.method, headers: { ...headers } };
  if (body !== undefined) {
    init.body = JSON.stringify(body);
    init.headers = { "Content-Type": "application/json", ...headers };
  }
  return { target: text === "" ? path : `${path}?${text}`, init };
}

function latestSnapshot({ cluster }: LiveGateway): string {
  const reply = cluster.api(cluster.leader(), {
    kind: "snapshot",
    sender: null,
    action: { what: "list" },
  });
  const latest = reply.kind === "snapshots" ? reply.storage.snapshots.at(-1) : undefined;
  return snapshotName(latest ?? { endOffset: 0, epoch: 0 });
}

function withOffset({ cluster }: LiveGateway, value: string): string {
  if (value !== FIRST_OFFSET && value !== LAST_OFFSET) return value;
  const { metadata } = cluster.parts(cluster.leader());
  return String(
    value === FIRST_OFFSET ? oldestReadableOffset(metadata) : metadata.committedEndOffset - 1,
  );
}

/** Reads a streamed response incrementally. */
export class StreamReader {
  readonly #reader: ReadableStreamDefaultReader<Uint8Array>;
  readonly #decoder = new TextDecoder();
  text = "";

  constructor(response: Response) {
    this.#reader = (response.body as ReadableStream<Uint8Array>).getReader();
  }

  /** Reads until the text satisfies `isEnough` or the stream ends. */
  async until(isEnough: (text: string) => boolean): Promise<string> {
    while (!isEnough(this.text)) {
      const { done, value } = await this.#reader.read();
      if (done) break;
      this.text += this.#decoder.decode(value, { stream: true });
    }
    return this.text;
  }

  cancel(): Promise<void> {
    return this.#reader.cancel();
  }
}

/** Reads a stream until the text satisfies `isEnough`, and cancels it. */
export async function readSome(
  response: Response,
  isEnough: (text: string) => boolean,
): Promise<string> {
  const reader = new StreamReader(response);
  const text = await reader.until(isEnough);
  await reader.cancel();
  return text;
}
