/** Builds the response to a request that fails as a whole, in the form of each API. */

import { ErrorCode, errorText } from "../../../base/error-code.ts";
import { APIS, type ApiName } from "../../../protocol/apis.ts";
import { itemCount } from "./request-size.ts";
import { declarationOf } from "./served-apis.ts";

const MAX_REPEATED_MESSAGES = 25_000;

/** The response body of `api` with the error wherever Kafka puts it. */
export function errorResponse(
  api: ApiName,
  version: number,
  request: object,
  errorCode: number,
  message: string,
): object {
  const { errorBody, hasGenericErrorText } = declarationOf(api);
  const ownMessage = errorCode === ErrorCode.UNKNOWN_SERVER_ERROR ? null : message;
  const errorMessage = hasGenericErrorText ? (errorText(errorCode) ?? message) : ownMessage;
  // With many entries, leave out the message. Repeating it for each would make the response far
  // larger than the request.
  const hasManyEntries = itemCount(request) > MAX_REPEATED_MESSAGES;
  const error = { errorCode, errorMessage: hasManyEntries ? null : errorMessage };
  if (errorBody !== undefined) return errorBody(request as never, error, version);
  return "errorMessage" in APIS[api].response.fields ? error : { errorCode };
}
