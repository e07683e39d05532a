/** The gateway's health, metrics and documentation. */

import type { Health } from "../generated/types.ts";
import type { ApiResponse } from "../http/api-response.ts";
import type { CallOptions } from "../http/call-options.ts";
import { Area } from "./area.ts";

export class GatewayArea extends Area {
  /** The base URL of the gateway that the client uses now. With several addresses, this can change after any failure. */
  url(): Promise<string> {
    return this.calls.baseUrl();
  }

  isAlive(options: CallOptions = {}): Promise<ApiResponse<Health>> {
    return this.calls.call("isAlive", {}, options);
  }

  /** Fails with status 503 while there is no active controller that a majority confirms, or while it cannot commit changes. */
  isReady(options: CallOptions = {}): Promise<ApiResponse<Health>> {
    return this.calls.call("isReady", {}, options);
  }

  /** The metrics in the Prometheus text format 0.0.4. */
  metrics(options: CallOptions = {}): Promise<ApiResponse<string>> {
    return this.calls.text("getMetrics", options);
  }

  /** The OpenAPI 3.1 document of the API. */
  openApi(options: CallOptions = {}): Promise<ApiResponse<object>> {
    return this.calls.call("getOpenApi", {}, options);
  }
}
