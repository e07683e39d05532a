// Derives the administrator's first access token for self-hosted controllers. They are formatted
// separately, but from the same secret and cluster ID, so the token is valid no matter which
// controller becomes the first leader.

import { tokenText } from "../../../src/controller/call-data/access-token-text.ts";
import { MIN_BOOTSTRAP_TOKEN_LENGTH } from "../../../workers/bindings/variables.ts";
import { firstAccessToken } from "../../../workers/gateway/auth/bootstrap.ts";
import { secretFromEnvironment } from "./secret-sources.ts";

/** Null without BOOTSTRAP_TOKEN and BOOTSTRAP_TOKEN_FILE. Throws for a secret that is too short. */
export async function firstTokenOf(
  clusterId: string,
): Promise<Awaited<ReturnType<typeof firstAccessToken>> | null> {
  const secret = secretFromEnvironment("BOOTSTRAP_TOKEN");
  if (secret === undefined) return null;
  if (secret.length < MIN_BOOTSTRAP_TOKEN_LENGTH) {
    throw new Error(
      `BOOTSTRAP_TOKEN is too short. Expected: at least ${MIN_BOOTSTRAP_TOKEN_LENGTH} random characters.`,
    );
  }
  return await firstAccessToken(secret, clusterId);
}

/** The token as clients send it. Throws without the secret. */
export async function firstTokenText(clusterId: string): Promise<string> {
  const first = await firstTokenOf(clusterId);
  if (first !== null) return tokenText(first.token);
  throw new Error("Set BOOTSTRAP_TOKEN or BOOTSTRAP_TOKEN_FILE, as for `quorate format`.");
}
