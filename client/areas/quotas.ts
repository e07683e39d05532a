/** Quotas of users, client ids and IP addresses. */

import type { Listing } from "../calls/listing.ts";
import type { AlterClientQuotasRequest, KafkaClientQuotaList } from "../generated/types.ts";
import type { ApiResponse } from "../http/api-response.ts";
import type { ListOptions, WriteOptions } from "../http/call-options.ts";
import { Area } from "./area.ts";

export class QuotasArea extends Area {
  list(options: ListOptions = {}): Listing<KafkaClientQuotaList> {
    return this.calls.list("listClientQuotas", {}, options);
  }

  /** Changes the quotas of one entity atomically. */
  alter(changes: AlterClientQuotasRequest, options: WriteOptions = {}): Promise<ApiResponse<null>> {
    return this.calls.call("alterClientQuotas", { body: changes }, options);
  }
}
