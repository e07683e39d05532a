/** The argument of route handlers: the validated request, and methods that create responses. */

import { encodeBase64Url } from "../../../src/base/base64.ts";
import { BoundedCache } from "../../../src/base/bounded-cache.ts";
import type { Uuid } from "../../../src/base/uuid.ts";
import type { Precondition, TaggedResource } from "../../../src/controller/call-data/api.ts";
import type { ResultJson } from "../../../src/controller/call-data/result-json.ts";
import { MEMORY } from "../../../src/limits/limits.ts";
import { newUuid } from "../http/kafka-uuid.ts";
import { uuidOf } from "../quorum/idempotency.ts";
import type { QuorumClient } from "../quorum/quorum-client.ts";
import type { RequestState } from "../quorum/request-state.ts";
import { responseBody } from "./bodies.ts";
import { IF_MATCH, IF_NONE_MATCH, namesEtag, requiredEtags } from "./etags.ts";
import { type GatewayContext, publicUrl } from "./gateway-context.ts";
import { Links } from "./presentation.ts";
import type { BodyOf, OnlyDeclared } from "./response-body.ts";

/** A body that has exactly the fields which the route declares for this status. */
type Checked<T, R, Status extends number> = T & NoInfer<OnlyDeclared<T, BodyOf<R, Status>>>;

/**
 * `P`, `Q` and `B` are the path parameters, the query and the body. `R` is the `responses` of the
 * route.
 */
export class Call<P, Q, B, R = unknown> {
  readonly context: GatewayContext;
  readonly params: P;
  readonly query: Q;
  readonly body: B;
  readonly clusterId: string;
  /** Transforms the JSON of `ok` when this page is part of a complete list (`complete-list.ts`). */
  readonly #rewrite: (json: string) => string;
  #links: Links | null = null;
  #etag: string | null = null;

  constructor(
    context: GatewayContext,
    checked: {
      readonly clusterId: string;
      readonly params: P;
      readonly query: Q;
      readonly body: B;
    },
    rewrite = (json: string) => json,
  ) {
    this.#rewrite = rewrite;
    this.context = context;
    this.params = checked.params;
    this.query = checked.query;
    this.body = checked.body;
    this.clusterId = checked.clusterId;
  }

  /** Created on first use, because cached responses do not need it. */
  get links(): Links {
    this.#links ??= new Links(this.context, this.clusterId);
    return this.#links;
  }

  get quorumClient(): QuorumClient {
    return this.context.get("quorumClient");
  }

  get request(): RequestState {
    return this.context.get("request");
  }

  /** Returns a random UUID, or with an idempotency key one that is the same for each retry. */
  async newUuid(label: string): Promise<Uuid> {
    const { idempotency } = this.request;
    return idempotency === null ? newUuid() : uuidOf(idempotency, label);
  }

  ok<T extends BodyOf<R, 200>>(body: Checked<T, R, 200>): Response {
    return this.#json(jsonOf(body));
  }

  /**
   * Like `ok`, but caches the encoded body. The body must depend only on the URL and on one read's
   * result. `json` is that result's cache key. If it is undefined, nothing is cached.
   */
  okCached<T extends BodyOf<R, 200>>(
    json: ResultJson | undefined,
    createBody: () => Checked<T, R, 200>,
  ): Response {
    if (json === undefined) return this.#json(jsonOf(createBody()));
    // The key includes the page token, because the pages of a complete list share one URL. It
    // includes the result's length, so that callers who may see different items rarely replace each
    // other's entries.
    const { page_token: pageToken } = this.query as { readonly page_token?: string };
    const key = JSON.stringify([publicUrl(this.context), pageToken, json.length]);
    const cached = bodies.get(key);
    if (cached?.json === json) return this.#json(cached.text);
    const text = jsonOf(createBody());
    // Delete the old entry first, because `set` would keep counting its size.
    if (cached !== undefined) bodies.delete(key, key.length + json.length + cached.text.length);
    bodies.set(key, { json, text }, key.length + json.length + text.length);
    return this.#json(text);
  }

  #json(text: string): Response {
    const headers = { "Content-Type": "application/json", ...this.#etagHeader() };
    return new Response(responseBody(this.context, this.#rewrite(text)), { headers });
  }

  #etagHeader(): Record<string, string> {
    return this.#etag === null ? {} : { ETag: `"${this.#etag}"` };
  }

  created<T extends BodyOf<R, 201>>(body: Checked<T, R, 201>, location: string): Response {
    return this.context.json(body as object, 201, { Location: location });
  }

  accepted<T extends BodyOf<R, 202>>(body: Checked<T, R, 202>): Response {
    return this.context.json(body as object, 202);
  }

  /** The response to a request of which some entries have failed. */
  multiStatus<T extends BodyOf<R, 207>>(body: Checked<T, R, 207>): Response {
    return this.context.json(body as object, 207);
  }

  noContent(): Response {
    return this.context.body(null, 204);
  }

  /** Sets the ETag of the response. */
  setEtag(etag: string): void {
    this.#etag = etag;
  }

  /**
   * Returns a 304 response when `If-None-Match` contains the ETag; null otherwise. The body must
   * depend on nothing else than the tagged resource.
   */
  notModified(): Response | null {
    const header = this.context.req.header(IF_NONE_MATCH);
    if (header === undefined || this.#etag === null || !namesEtag(header, this.#etag)) return null;
    return new Response(null, { status: 304, headers: this.#etagHeader() });
  }

  /** The URL of the next page, which begins after `position`; null on the last page. */
  nextLink(position: string | null): string | null {
    if (position === null) return null;
    const url = new URL(publicUrl(this.context));
    url.searchParams.set("page_token", encodeBase64Url(position));
    return url.href;
  }

  /** The precondition of `If-Match`; empty without the header. */
  precondition(resource: TaggedResource): { readonly precondition?: Precondition } {
    const header = this.context.req.header(IF_MATCH);
    if (header === undefined) return {};
    return { precondition: { resource, etags: requiredEtags(header) } };
  }
}

/**
 * The items of a list come last, so that a complete list can join its pages without parsing them.
 */
function jsonOf(body: unknown): string {
  if (!Array.isArray((body as { data?: unknown }).data)) return JSON.stringify(body);
  const { data, ...rest } = body as { data: unknown };
  return JSON.stringify({ ...rest, data });
}

interface CachedBody {
  readonly json: ResultJson;
  readonly text: string;
}

/**
 * The last body sent for each URL, and the result that it was built from. We compare the result
 * after the lookup, because it can be too long for a key.
 */
const bodies = new BoundedCache<string, CachedBody>(MEMORY.httpCacheBytes / 2);
