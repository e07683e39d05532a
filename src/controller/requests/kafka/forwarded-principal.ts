/**
 * Decodes the principal of the client whose request a broker has forwarded in an Envelope
 * (KIP-590).
 */

import { ByteReader } from "../../../base/byte-reader.ts";
import { ErrorCode } from "../../../base/error-code.ts";
import { attempt, MalformedError } from "../../../base/malformed-error.ts";
import { Refusal } from "../../../base/refusal.ts";
import { SIZE } from "../../../limits/limits.ts";
import { decodeFrom } from "../../../protocol/codec.ts";
import { defaultPrincipalData } from "../../../protocol/messages/connection.ts";
import { isLongName, MAX_NAME_BYTES } from "../../../state/model/long-names.ts";
import type { ForwardedPrincipal } from "../authorization/callers.ts";

/**
 * Reads two bytes of version and DefaultPrincipalData. Like DefaultKafkaPrincipalBuilder, it skips
 * what another builder has added: Strimzi's OAuth library puts the client's whole token into tagged
 * fields.
 */
export function readForwardedPrincipal(bytes: Uint8Array | null): ForwardedPrincipal | Refusal {
  const reader = new ByteReader(bytes ?? new Uint8Array(0));
  reader.limit(SIZE);
  const principal = attempt(() => decodeFrom(reader, defaultPrincipalData, reader.int16()));
  if (principal instanceof MalformedError) {
    return refusal(
      `The broker's principal.builder.class must serialize principals as DefaultKafkaPrincipalBuilder does: ${principal.message}`,
    );
  }
  // We keep each principal's rate limits in memory under its name, and a broker can send any name.
  if (isLongName(principal.type) || isLongName(principal.name))
    return refusal(`The type and the name of a principal can have ${MAX_NAME_BYTES} bytes each.`);
  return principal;
}

function refusal(message: string): Refusal {
  return new Refusal(ErrorCode.PRINCIPAL_DESERIALIZATION_FAILURE, message);
}
