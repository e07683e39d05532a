// Authenticates calls between controller processes. No other file knows how a peer proves its identity, so certificates can
// replace the cluster secret here. Within one Worker, as on Cloudflare, the Durable Object binding is the proof: only the
// Worker's own code has it.

import { isSameHash } from "../../src/base/same-hash.ts";
import type { ControllerStub, Env, PeerService } from "./env.ts";

/** Carries the proof in HTTP requests. RPCs have no headers; their first argument is the proof. */
export const PEER_PROOF_HEADER = "Quorate-Peer-Proof";

const MIN_SECRET_LENGTH = 32;
const encoder = new TextEncoder();

/** Whether a caller belongs to this cluster. Compares in constant time. False for all callers if there is no cluster secret. */
export function isPeer(
  { CLUSTER_SECRET: secret }: Pick<Env, "CLUSTER_SECRET">,
  proof: unknown,
): boolean {
  if (typeof secret !== "string" || secret.length < MIN_SECRET_LENGTH) return false;
  return typeof proof === "string" && isSameHash(encoder.encode(secret), encoder.encode(proof));
}

/** The same for an HTTP request. Browsers send `Origin`, and are never peers. */
export function isPeerRequest(env: Pick<Env, "CLUSTER_SECRET">, { headers }: Request): boolean {
  return !headers.has("Origin") && isPeer(env, headers.get(PEER_PROOF_HEADER));
}

/** A stub that adds the proof of this process to each call of another process. */
export function authenticatedStub(
  { CLUSTER_SECRET: proof = "" }: Env,
  peer: PeerService,
): ControllerStub {
  return {
    api: (request) => peer.api(proof, request),
    reads: (requests) => peer.reads(proof, requests),
    fetch(request) {
      const headers = new Headers(request.headers);
      headers.set(PEER_PROOF_HEADER, proof);
      return peer.fetch(new Request(request, { headers }));
    },
  };
}
