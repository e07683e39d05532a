/**
 * Names the missing permission in the response to a denied request. Kafka's messages for changes
 * leave it out.
 */

import { HttpError, KafkaDenial } from "../http/kafka-error.ts";
import type { Route, RoutePermission } from "./route.ts";

/** Returns `error`, or for a `KafkaDenial` the same error with the permission of the route. */
export function withPermission(error: unknown, { permission, secondPermission }: Route): unknown {
  if (!(error instanceof KafkaDenial)) return error;
  if (permission === null || permission === "token") return error;
  const required = [permission, secondPermission ?? []].flat().map(permissionText).join(" and ");
  const message = `Not authorized: ${required} is required.`;
  return new HttpError(403, error.errorCode, message, {}, error.errorName);
}

function permissionText({ operation, resourceType }: RoutePermission): string {
  return `${operation} permission on the ${resourceType.toLowerCase().replace("_", " ")}`;
}
