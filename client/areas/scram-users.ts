/** SCRAM credentials. Responses never contain secrets. */

import type { Listing } from "../calls/listing.ts";
import type {
  KafkaScramCredential,
  KafkaScramCredentialList,
  SetScramCredentialRequest,
} from "../generated/types.ts";
import type { ApiResponse } from "../http/api-response.ts";
import type { ListOptions, ReadOptions, WriteOptions } from "../http/call-options.ts";
import { Area } from "./area.ts";

interface UserMechanism {
  readonly user: string;
  readonly mechanism: KafkaScramCredential["mechanism"];
}

/**
 * Either a password, which the gateway salts and does not store, or its salted hash (PBKDF2) and the salt, both in base64.
 */
export type ScramCredential = Pick<SetScramCredentialRequest, "iterations"> &
  ({ readonly password: string } | { readonly salted_password: string; readonly salt: string });

export class ScramUsersArea extends Area {
  list(options: ListOptions = {}): Listing<KafkaScramCredentialList> {
    return this.calls.list("listScramUsers", {}, options);
  }

  /** The SCRAM credentials, one for each mechanism. */
  listOfUser(user: string, options: ReadOptions = {}): Listing<KafkaScramCredentialList> {
    return this.calls.list("getScramUser", { params: { user_name: user } }, options);
  }

  get(
    { user, mechanism }: UserMechanism,
    options: ReadOptions = {},
  ): Promise<ApiResponse<KafkaScramCredential>> {
    const params = { user_name: user, mechanism };
    return this.calls.call("getScramCredential", { params }, options);
  }

  set(
    { user, mechanism }: UserMechanism,
    credential: ScramCredential,
    options: WriteOptions = {},
  ): Promise<ApiResponse<null>> {
    const input = { params: { user_name: user, mechanism }, body: credential };
    return this.calls.call("setScramCredential", input, options);
  }

  delete(
    { user, mechanism }: UserMechanism,
    options: WriteOptions = {},
  ): Promise<ApiResponse<null>> {
    const params = { user_name: user, mechanism };
    return this.calls.call("deleteScramCredential", { params }, options);
  }
}
