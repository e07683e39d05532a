/** Names the missing permission in the response to a denied request. Kafka's messages for changes leave it out. */

import { HttpError } from "../http/kafka-error.ts";
import type { Route, RoutePermission } from "./route.ts";

/** The messages of a denial that do not name both the operation and the resource. */
const VAGUE =
  /authorization failed\.$|^Request is not authorized$|^Request \w+ needs \w+ permission\.$/i;

/** Returns `error`, or for such a denial the same error with the permission of the route. */
export function withPermission(error: unknown, { permission, secondPermission }: Route): unknown {
  if (!(error instanceof HttpError) || error.status !== 403 || !VAGUE.test(error.message))
    return error;
  if (permission === null || permission === "token") return error;
  const required = [permission, secondPermission ?? []].flat().map(permissionText).join(" and ");
  return new HttpError(403, error.errorCode, `Not authorized: ${required} is required.`);
}

function permissionText({ operation, resourceType }: RoutePermission): string {
  return `${operation} permission on the ${resourceType.toLowerCase().replace("_", " ")}`;
}
