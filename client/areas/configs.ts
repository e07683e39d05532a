/** The common methods for configs of topics, brokers, groups and client metrics subscriptions. */

import type { Calls } from "../calls/calls.ts";
import type { Listing } from "../calls/listing.ts";
import type { ListId, OperationId, Responses } from "../calls/operations.ts";
import type { AlterTopicConfigsRequest } from "../generated/types.ts";
import type { ApiResponse } from "../http/api-response.ts";
import type { ConditionalReadOptions, ConditionalWriteOptions } from "../http/call-options.ts";
import type { RequestParts } from "../http/operation.ts";

export interface NamedValue {
  readonly name: string;
  readonly value: string;
}

/** The operations for one resource type, and the path parameter that identifies a resource. */
export interface ConfigOperations {
  readonly parameter: string;
  readonly list: ListId;
  readonly get: OperationId;
  readonly set: OperationId;
  readonly reset: OperationId;
  readonly alter: OperationId;
}

/** All configs of a resource share one `etag`. */
export class ResourceConfigs<I extends ConfigOperations, R extends string | number> {
  protected readonly calls: Calls;
  readonly #ids: I;

  constructor(calls: Calls, ids: I) {
    this.calls = calls;
    this.#ids = ids;
  }

  /** The configs in name order, with their effective value and its source. */
  list(resource: R, options: ConditionalReadOptions = {}): Listing<Responses[I["list"]]> {
    return this.calls.list<I["list"]>(this.#ids.list, this.#inputFor(resource), options);
  }

  get(
    resource: R,
    name: string,
    options: ConditionalReadOptions = {},
  ): Promise<ApiResponse<Responses[I["get"]]>> {
    return this.calls.call<I["get"]>(this.#ids.get, this.#inputFor(resource, name), options);
  }

  set(
    resource: R,
    { name, value }: NamedValue,
    options: ConditionalWriteOptions = {},
  ): Promise<ApiResponse<Responses[I["set"]]>> {
    const input = { ...this.#inputFor(resource, name), body: { value } };
    return this.calls.call<I["set"]>(this.#ids.set, input, options);
  }

  /** Removes the config, so that its default applies. */
  reset(
    resource: R,
    name: string,
    options: ConditionalWriteOptions = {},
  ): Promise<ApiResponse<Responses[I["reset"]]>> {
    return this.calls.call<I["reset"]>(this.#ids.reset, this.#inputFor(resource, name), options);
  }

  /** The changes are atomic. */
  alter(
    resource: R,
    changes: AlterTopicConfigsRequest,
    options: ConditionalWriteOptions = {},
  ): Promise<ApiResponse<Responses[I["alter"]]>> {
    const input = { ...this.#inputFor(resource), body: changes };
    return this.calls.call<I["alter"]>(this.#ids.alter, input, options);
  }

  #inputFor(resource: R, name?: string): RequestParts {
    const named = name === undefined ? {} : { name };
    return { params: { [this.#ids.parameter]: resource, ...named } };
  }
}
