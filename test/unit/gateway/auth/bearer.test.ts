/** Parsing of the Authorization header. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parseToken, tokenText } from "../../../../src/controller/call-data/access-token-text.ts";
import { bearerText, credentialsOf, secretHash } from "../../../../workers/gateway/auth/bearer.ts";
import { HttpError } from "../../../../workers/gateway/http/kafka-error.ts";

const ID = "abc_DEF-0123";
const SECRET = "_".repeat(43);
const TOKEN = `kr_${ID}_${SECRET}`;

function headersWith(authorization: string): Headers {
  return new Headers({ Authorization: authorization });
}

async function problemOf(authorization: string): Promise<HttpError> {
  const error: unknown = await credentialsOf(headersWith(authorization)).catch((thrown) => thrown);
  if (!(error instanceof HttpError)) throw new Error(`${authorization} was taken`);
  return error;
}

test("an access token is split by the lengths of its parts", () => {
  expect(parseToken(TOKEN)).toEqual({ tokenId: ID, secret: SECRET });
  expect(tokenText({ tokenId: ID, secret: SECRET })).toBe(TOKEN);
});

test.each(["Bearer", "bearer", "BEARER"])("%s is the scheme", async (scheme) => {
  const credentials = await credentialsOf(headersWith(`${scheme}  ${TOKEN} `));
  expect(credentials).toEqual({ tokenId: ID, secretHash: await secretHash(SECRET) });
});

test.each(["", "alice", "\xe9"])(
  "Basic has the token as the password of the user %j",
  async (user) => {
    const credentials = await credentialsOf(headersWith(`basic ${btoa(`${user}:${TOKEN}`)}`));
    expect(credentials).toEqual({ tokenId: ID, secretHash: await secretHash(SECRET) });
  },
);

test.each([
  ["Origin", "https://other.example"],
  ["Origin", "null"],
  ["Sec-Fetch-Site", "cross-site"],
  ["Sec-Fetch-Site", "none"],
])(
  "Basic is refused without a Basic challenge for a browser's request with %s: %s",
  async (name, value) => {
    const headers = headersWith(`Basic ${btoa(`alice:${TOKEN}`)}`);
    headers.set(name, value);
    await expect(credentialsOf(headers)).rejects.toMatchObject({
      status: 401,
      message: expect.stringContaining("Browsers cannot use Basic"),
      headers: { "WWW-Authenticate": "Bearer" },
    });
  },
);

test("controllers get the SHA-256 of the secret", async () => {
  const hash = await secretHash("abc");
  expect(Buffer.from(hash).toString("hex")).toBe(
    "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad",
  );
});

test("a request without an Authorization header has no credentials", async () => {
  expect(await credentialsOf(new Headers())).toBe(null);
});

test.each([
  ["", "Unsupported authentication scheme."],
  ["Digest dTpw", "Unsupported authentication scheme."],
  ["Basic dTpw", "not an access token."],
  ["Basic", "Malformed Basic credentials"],
  ["Basic d", "Malformed Basic credentials"],
  [`Basic ${btoa(TOKEN)}`, "Malformed Basic credentials"],
  [`Basic ${btoa(`${TOKEN}:`)}`, "Malformed Basic credentials"],
  [TOKEN, "Unsupported authentication scheme."],
  [`Bearer ${TOKEN} x`, "Malformed bearer token in the Authorization header."],
  [`Bearer "${TOKEN}"`, "Malformed bearer token in the Authorization header."],
  [`Bearer ${TOKEN}, Bearer ${TOKEN}`, "More than one Authorization header."],
  [`Bearer ${TOKEN}x`, "The bearer token is not an access token."],
  [`Bearer ${TOKEN.slice(0, -1)}`, "The bearer token is not an access token."],
  [`Bearer ${TOKEN.replace("kr_", "KR_")}`, "not an access token."],
  [`Bearer kr_${ID}-${SECRET}`, "not an access token."],
  [`Bearer kr_${ID}_${"/".repeat(43)}`, "not an access token."],
])("the Authorization header %j gets 401 with the expected form", async (header, message) => {
  const error = await problemOf(header);
  expect([error.status, error.errorCode]).toEqual([401, 40101]);
  const reason = message.includes("not an access token") ? "not-an-access-token" : undefined;
  expect(error.headers).toEqual({ "WWW-Authenticate": "Bearer", "Quorate-Error-Reason": reason });
  expect(error.message).toContain(message);
  expect(error.message).toContain("Expected: Authorization: Bearer kr_<id>_<secret>.");
  expect(error.message).not.toContain(SECRET);
});

test("an empty bearer token is named as such", async () => {
  expect(await problemOf("Bearer")).toMatchObject({
    status: 401,
    message: "The bearer token in the Authorization header is empty.",
  });
});

test("two Authorization headers are refused, even if one is valid", () => {
  const headers = headersWith(`Bearer ${TOKEN}`);
  headers.append("Authorization", "Bearer other");
  expect(() => bearerText(headers)).toThrow("More than one");
});

const base64url = fc.stringMatching(/^[A-Za-z0-9_-]+$/);
/** Any text that is valid in a header. */
const headerText = fc.stringMatching(/^[\x20-\x7e\x80-\xff]*$/);

test("parsing a formatted access token returns its id and secret", async () => {
  const sized = (length: number) =>
    fc.array(fc.constantFrom(..."azAZ09_-"), { minLength: length, maxLength: length });
  await fc.assert(
    fc.property(sized(12), sized(43), (id, secret) => {
      const token = { tokenId: id.join(""), secret: secret.join("") };
      expect(parseToken(tokenText(token))).toEqual(token);
    }),
  );
});

test("any Authorization header is a valid token, absent or refused with 401", async () => {
  await fc.assert(
    fc.property(fc.oneof(base64url, fc.string()), (text) => {
      const isToken = /^kr_[A-Za-z0-9_-]{12}_[A-Za-z0-9_-]{43}$/.test(text);
      expect(parseToken(text) !== null).toBe(isToken);
    }),
  );
  await fc.assert(
    fc.asyncProperty(
      fc.oneof(
        headerText,
        headerText.map((text) => `Bearer ${text}`),
        headerText.map((text) => `Bearer ${TOKEN}${text}`),
      ),
      async (text) => {
        const found: unknown = await credentialsOf(headersWith(text)).catch((error) => error);
        if (found instanceof HttpError) expect(found.status).toBe(401);
        else expect(found).toEqual({ tokenId: ID, secretHash: await secretHash(SECRET) });
      },
    ),
  );
});
