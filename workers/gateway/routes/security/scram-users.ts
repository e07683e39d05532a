/** Routes that list, set and delete SCRAM credentials. Responses never contain secrets. */

import { decodeBase64 } from "hono/utils/encode";
import * as v from "valibot";
import type { ScramCredentialFacts } from "../../../../src/controller/call-data/read-result.ts";
import { scramMechanismName } from "../../../../src/controller/requests/reads/queries/item-json.ts";
import { MAX_ITERATIONS, MIN_ITERATIONS } from "../../../../src/protocol/sasl/scram-proofs.ts";
import type { Pbkdf2 } from "../../auth/password-hash.ts";
import {
  type Salted,
  SCRAM_MECHANISMS,
  type ScramMechanism,
  saltedBytes,
  saltPassword,
  scramMechanismNumber,
} from "../../auth/scram.ts";
import { badRequest, HttpError, notFound, requireNoError } from "../../http/kafka-error.ts";
import type { QuorumClient } from "../../quorum/quorum-client.ts";
import { CLUSTER } from "../../routing/cluster-path.ts";
import { fields, freeText, integer, oneOf, text } from "../../routing/input.ts";
import { consistencyQuery, pageOf, pageQuery } from "../../routing/parameters.ts";
import { requiredAction } from "../../routing/permission.ts";
import { ALTER_CLUSTER, DESCRIBE_CLUSTER, type Route, route } from "../../routing/route.ts";
import type { Call } from "../../routing/route-context.ts";
import { SECURITY_SCHEMAS } from "../../schemas/security-schemas.ts";

const USERS = `${CLUSTER}/scram-users`;
const USER = `${USERS}/{user_name}`;
const CREDENTIAL = `${USER}/{mechanism}`;
const DEFAULT_ITERATIONS = 8192;

const userName = v.pipe(text(1000), v.description("The name of a user."));
const mechanism = oneOf(SCRAM_MECHANISMS);

function credentialJson(call: Call<unknown, unknown, unknown>, credential: ScramCredentialFacts) {
  const name = scramMechanismName(credential.mechanism);
  const item = call.links.item("KafkaScramCredential", [["scram-users", credential.name]]);
  return {
    ...item,
    metadata: {
      self: `${item.metadata.self}/${name}`,
      resource_name: `${item.metadata.resource_name}/mechanism=${name}`,
    },
    user_name: credential.name,
    mechanism: name,
    iterations: credential.iterations,
  };
}

async function credentialsOf(
  { quorumClient }: Call<unknown, unknown, unknown>,
  name: string,
): Promise<readonly ScramCredentialFacts[]> {
  // Mechanism numbers begin at 1, so the page begins with the user's first credential.
  const page = { after: JSON.stringify([name, 0]), limit: SCRAM_MECHANISMS.length };
  const { credentials } = await quorumClient.read({ what: "scram-credentials", page });
  return credentials.filter((credential) => credential.name === name);
}

const UNKNOWN_CREDENTIAL = { 404: "The user has no credential for this mechanism." };

const list = route({
  method: "GET",
  path: USERS,
  operationId: "listScramUsers",
  client: "scramUsers.list",
  tag: "Security",
  summary: "List the SCRAM credentials of all users",
  query: { ...pageQuery(1000), ...consistencyQuery },
  responses: {
    200: {
      description: "A page of SCRAM credentials, without keys.",
      schema: SECURITY_SCHEMAS.KafkaScramCredentialList,
    },
  },
  permission: DESCRIBE_CLUSTER,
  async handle(call) {
    const read = { what: "scram-credentials", page: pageOf(call.query) } as const;
    const { credentials, next } = await call.quorumClient.read(read);
    const data = credentials.map((credential) => credentialJson(call, credential));
    const link = call.nextLink(next);
    return call.ok(call.links.list("KafkaScramCredentialList", [], "scram-users", data, link));
  },
});

const get = route({
  method: "GET",
  path: USER,
  operationId: "getScramUser",
  client: "scramUsers.listOfUser",
  tag: "Security",
  summary: "List the SCRAM credentials of a user",
  params: { user_name: userName },
  query: consistencyQuery,
  responses: {
    200: {
      description: "The SCRAM credentials, one for each mechanism.",
      schema: SECURITY_SCHEMAS.KafkaScramCredentialList,
    },
  },
  errors: { 404: "The user has no credentials." },
  permission: DESCRIBE_CLUSTER,
  async handle(call) {
    const name = call.params.user_name;
    const credentials = await credentialsOf(call, name);
    if (credentials.length === 0) throw notFound(`User ${name} has no SCRAM credentials.`);
    const data = credentials.map((credential) => credentialJson(call, credential));
    const collection = `scram-users/${encodeURIComponent(name)}`;
    return call.ok(call.links.list("KafkaScramCredentialList", [], collection, data));
  },
});

const getOne = route({
  method: "GET",
  path: CREDENTIAL,
  operationId: "getScramCredential",
  client: "scramUsers.get",
  tag: "Security",
  summary: "Describe a SCRAM credential",
  params: { user_name: userName, mechanism },
  query: consistencyQuery,
  responses: {
    200: {
      description: "The SCRAM credential, without keys.",
      schema: SECURITY_SCHEMAS.KafkaScramCredential,
    },
  },
  errors: UNKNOWN_CREDENTIAL,
  permission: DESCRIBE_CLUSTER,
  async handle(call) {
    const { user_name: name, mechanism: scramMechanismName } = call.params;
    const number = scramMechanismNumber(scramMechanismName);
    const found = (await credentialsOf(call, name)).find((each) => each.mechanism === number);
    if (found === undefined)
      throw notFound(`User ${name} has no SCRAM credential for ${scramMechanismName}.`);
    return call.ok(credentialJson(call, found));
  },
});

const base64 = v.pipe(
  v.string("must be a string"),
  v.maxLength(1000, "must have at most 1000 characters"),
  // Valibot's check ignores case by Unicode's rules and accepts non-ASCII characters such as the
  // Kelvin sign for k.
  v.check((given) => ASCII.test(given), "must be base64"),
  v.base64("must be base64"),
);

const UNKNOWN_MECHANISM = 0;
const ASCII = /^[ -~]*$/;

const credentialBody = v.pipe(
  fields({
    password: v.optional(v.pipe(freeText(1000), v.minLength(1, "must not be empty"))),
    salted_password: v.optional(base64),
    salt: v.optional(base64),
    iterations: v.optional(integer(MIN_ITERATIONS, MAX_ITERATIONS), DEFAULT_ITERATIONS),
  }),
  v.check(
    (given) =>
      given.password === undefined
        ? given.salted_password !== undefined && given.salt !== undefined
        : given.salted_password === undefined && given.salt === undefined,
    "must have either password, or salted_password and salt",
  ),
);

async function salted(
  body: v.InferOutput<typeof credentialBody>,
  name: ScramMechanism,
  pbkdf2: Pbkdf2,
): Promise<Salted> {
  if (body.password !== undefined) {
    return saltPassword(body.password, { mechanism: name, iterations: body.iterations }, pbkdf2);
  }
  const saltedPassword = decodeBase64(body.salted_password ?? "");
  const salt = decodeBase64(body.salt ?? "");
  if (saltedPassword.length !== saltedBytes(name)) {
    throw badRequest(
      `Field "salted_password" must have ${saltedBytes(name)} bytes for ${name}, as base64.`,
    );
  }
  if (salt.length === 0) throw badRequest('Field "salt" must not be empty.');
  return { saltedPassword, salt };
}

/**
 * Checks the caller before we hash a password, which takes up to 20 ms. Throws 401, 403, 429 or
 * 503.
 */
async function authorizeChange(quorumClient: QuorumClient, name: string): Promise<void> {
  try {
    await quorumClient.authenticate(requiredAction(ALTER_CLUSTER));
  } catch (error) {
    if (error instanceof HttpError && error.status === 403) {
      // Only controllers write the audit log, so send one a change for this user to refuse. Its
      // mechanism is invalid, so it cannot take effect even if the caller has just gained the
      // permission.
      const deletions = [{ name, mechanism: UNKNOWN_MECHANISM }];
      await quorumClient.write(
        "alterUserScramCredentials",
        { deletions, upsertions: [] },
        { idempotent: true },
      );
    }
    throw error;
  }
}

const set = route({
  method: "PUT",
  path: CREDENTIAL,
  operationId: "setScramCredential",
  client: "scramUsers.set",
  tag: "Security",
  summary: "Set a SCRAM credential of a user",
  description:
    "Takes either a password, which the gateway salts and does not store, or a password that the client has salted (PBKDF2).",
  params: { user_name: userName, mechanism },
  body: credentialBody,
  secretFields: ["password", "salted_password", "salt"],
  authorizeFirst: (quorumClient, params) =>
    authorizeChange(quorumClient, (params as { user_name: string }).user_name),
  responses: { 204: { description: "Set.", schema: null } },
  errors: { 40002: "The credential is not acceptable, or metadata.version is too low for SCRAM." },
  permission: ALTER_CLUSTER,
  async handle(call) {
    const { user_name: name, mechanism: by } = call.params;
    const { iterations } = call.body;
    const secrets = await salted(call.body, by, call.context.get("pbkdf2"));
    const upsertion = { name, mechanism: scramMechanismNumber(by), iterations, ...secrets };
    const { results } = await call.quorumClient.write(
      "alterUserScramCredentials",
      { deletions: [], upsertions: [upsertion] },
      { idempotent: false },
    );
    const [result] = results;
    if (result === undefined) throw new Error("Cannot read the response: it has no user");
    requireNoError(result.errorCode, result.errorMessage);
    return call.noContent();
  },
});

const remove = route({
  method: "DELETE",
  path: CREDENTIAL,
  operationId: "deleteScramCredential",
  client: "scramUsers.delete",
  tag: "Security",
  summary: "Delete a SCRAM credential of a user",
  params: { user_name: userName, mechanism },
  responses: { 204: { description: "Deleted.", schema: null } },
  errors: { ...UNKNOWN_CREDENTIAL, 40002: "metadata.version is too low for SCRAM." },
  permission: ALTER_CLUSTER,
  async handle(call) {
    const { user_name: name, mechanism: by } = call.params;
    const { results } = await call.quorumClient.write(
      "alterUserScramCredentials",
      { deletions: [{ name, mechanism: scramMechanismNumber(by) }], upsertions: [] },
      { idempotent: false },
    );
    const [result] = results;
    if (result === undefined) throw new Error("Cannot read the response: it has no user");
    requireNoError(result.errorCode, result.errorMessage);
    return call.noContent();
  },
});

export const scramRoutes: readonly Route[] = [list, get, getOne, set, remove];
