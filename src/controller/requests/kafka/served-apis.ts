/** Collects the declarations of the Kafka APIs. It does not compile if an API has none. */

import { APIS, type ApiName } from "../../../protocol/apis.ts";
import { ACL_APIS } from "./handlers/acl-handlers.ts";
import { BROKER_APIS } from "./handlers/broker-handlers.ts";
import { CLIENT_APIS } from "./handlers/client-handlers.ts";
import { CONFIG_APIS } from "./handlers/config-handlers.ts";
import { CONNECTION_APIS } from "./handlers/connection-handlers.ts";
import type { Declaration, Declarations } from "./handlers/declaration.ts";
import { FEATURE_APIS } from "./handlers/feature-handlers.ts";
import { PARTITION_APIS } from "./handlers/partition-handlers.ts";
import { QUORUM_APIS } from "./handlers/quorum-handlers.ts";
import { TOPIC_APIS } from "./handlers/topic-handlers.ts";
import { VOTER_APIS } from "./handlers/voter-handlers.ts";

const DECLARATIONS: Required<Declarations> = {
  ...ACL_APIS,
  ...BROKER_APIS,
  ...CLIENT_APIS,
  ...CONFIG_APIS,
  ...CONNECTION_APIS,
  ...FEATURE_APIS,
  ...PARTITION_APIS,
  ...QUORUM_APIS,
  ...TOPIC_APIS,
  ...VOTER_APIS,
};

export const SERVED_APIS = Object.keys(APIS) as readonly ApiName[];

export function declarationOf(api: ApiName): Declaration<ApiName> {
  return DECLARATIONS[api] as Declaration<ApiName>;
}
