/** Makes each test of the gateway a test of the errors that the OpenAPI document lists. */

import { COMMON_ERRORS, errorsOf } from "../../../workers/gateway/docs/errors.ts";
import { REASON_HEADER } from "../../../workers/gateway/http/kafka-error.ts";
import { ROUTES } from "../../../workers/gateway/route-table.ts";

/** The messages for which the common meaning of 404 is right. */
const UNKNOWN_CLUSTER = /^(Cluster |No cluster )/;

/**
 * Throws if the route does not declare the error of its response. `path` is the pattern of the
 * route, as in the log.
 */
export async function requireDocumented(
  response: Response,
  method: unknown,
  path: unknown,
): Promise<void> {
  const route = ROUTES.find((one) => one.method === method && one.path === path);
  // Any request can get this error, so docs/reference/http-api.md describes it once for all routes.
  if (route === undefined || response.headers.get(REASON_HEADER) === "cluster-lost") return;
  const { error_code: code, message } = await response
    .clone()
    .json<{ error_code: number; message: string }>();
  const meaning = errorsOf(route)[code];
  const isMisleading = meaning === COMMON_ERRORS[404] && !UNKNOWN_CLUSTER.test(message);
  if (meaning === undefined || isMisleading)
    throw new Error(`Add ${code} to the errors of the route ${route.operationId}: ${message}`);
}
