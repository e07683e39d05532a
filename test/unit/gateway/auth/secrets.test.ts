/** How the gateway compares, derives and remembers secrets, and whom it serves without one. */

import { pbkdf2Sync } from "node:crypto";
import { expect, onTestFinished, test, vi } from "vitest";
import { DEV_GLOBAL } from "../../../../workers/bindings/host.ts";
import {
  AcceptedTokens,
  acceptedTokensOf,
} from "../../../../workers/gateway/auth/accepted-tokens.ts";
import {
  AUTHENTICATION_REQUIRED,
  accessOf,
  isAuthenticationRequired,
  requireLocalClient,
} from "../../../../workers/gateway/auth/access.ts";
import { bearerText } from "../../../../workers/gateway/auth/bearer.ts";
import { firstAccessToken, isBootstrapToken } from "../../../../workers/gateway/auth/bootstrap.ts";
import { webCryptoPbkdf2 } from "../../../../workers/gateway/auth/password-hash.ts";
import { clientAddress, requestHost } from "../../../../workers/gateway/auth/request-identity.ts";
import { saltPassword } from "../../../../workers/gateway/auth/scram.ts";

const SECRET = "s".repeat(40);

test("only the exact bootstrap token is accepted", async () => {
  const access = accessOf({ BOOTSTRAP_TOKEN: SECRET });
  expect(await isBootstrapToken(SECRET, access)).toBe(true);
  for (const text of ["", SECRET.slice(1), `${SECRET}s`, `${SECRET.slice(1)}S`])
    expect(await isBootstrapToken(text, access), text).toBe(false);
});

test("a line break after the bootstrap token neither locks it out nor counts towards its length", async () => {
  const accepts = (text: string) =>
    isBootstrapToken(text, accessOf({ BOOTSTRAP_TOKEN: `${text}\n` }));
  expect([await accepts("s".repeat(32)), await accepts("s".repeat(31))]).toEqual([true, false]);
});

test("a missing or short bootstrap token accepts nothing, not even itself", async () => {
  for (const text of ["", "null", "undefined", "s".repeat(31)])
    for (const env of [{}, { BOOTSTRAP_TOKEN: text }])
      expect(await isBootstrapToken(text, accessOf(env)), text).toBe(false);
});

test("a bootstrap token that is not text does not accept its own JSON", async () => {
  for (const BOOTSTRAP_TOKEN of [{}, 5, false, [SECRET], { length: 40 }] as never[]) {
    const access = accessOf({ BOOTSTRAP_TOKEN });
    for (const one of [access, { ...access, bootstrapToken: BOOTSTRAP_TOKEN }])
      expect(await isBootstrapToken(JSON.stringify(BOOTSTRAP_TOKEN), one)).toBe(false);
  }
});

test("the first token's secret depends on both inputs, and its public ID reveals none of it", async () => {
  const derive = async (secret: string, clusterId: string) =>
    (await firstAccessToken(secret, clusterId)).token;
  const { tokenId, secret } = await derive(SECRET, "a");
  expect((await derive(SECRET, "b")).secret).not.toBe(secret);
  expect((await derive(`${SECRET} key`, "a")).secret).not.toBe(secret);
  expect(secret).not.toContain(tokenId.slice(1));
});

test("a missing or misspelt setting leaves authentication on", () => {
  const isRequired = (value: string) =>
    isAuthenticationRequired({ [AUTHENTICATION_REQUIRED]: value });
  expect(accessOf({}).isRequired).toBe(true);
  expect(["", "ture", "0", " False "].map(isRequired)).toEqual([true, true, true, false]);
});

test.each([
  ["localhost.evil.test", {}],
  ["evil-localhost", {}],
  ["evil.test", { Origin: "http://evil.test", "Sec-Fetch-Site": "same-origin" }],
  ["localhost", { "X-Real-IP": "127.0.0.1" }],
  ["localhost", { Origin: "null" }],
  ["localhost", { Origin: "http://localhost:3000", "Sec-Fetch-Site": "same-site" }],
])("without authentication, a request to %s with %j is refused", (host, fields) => {
  const request = { url: `http://${host}/`, headers: new Headers(fields) };
  expect(() => requireLocalClient(request)).toThrow(expect.objectContaining({ status: 403 }));
});

test.each(["Origin", "Sec-Fetch-Site"])(
  "the header %s alone rules out Basic credentials",
  (name) => {
    const headers = new Headers({ Authorization: `Basic ${btoa("user:token")}`, [name]: "none" });
    expect(() => bearerText(headers)).toThrow("Browsers cannot use Basic");
  },
);

test("only the configured header can set the client's address", () => {
  const headers = new Headers({ "CF-Connecting-IP": "10.0.0.1", "X-Forwarded-For": "10.0.0.2" });
  const read = (addressHeader: string | null) => clientAddress(headers, { addressHeader });
  expect([null, "X-Real-IP", "X-Forwarded-For"].map(read)).toEqual([null, null, "10.0.0.2"]);
});

test("a request from the internet is not local even if the deployment trusts no header", () => {
  const headers = { "CF-Connecting-IP": "127.0.0.1" };
  const hostOf = (cf?: object) =>
    requestHost(Object.assign(new Request("https://quorate.test", { headers }), { cf }), {
      addressHeader: null,
    });
  expect([hostOf({ colo: "AMS" }), hostOf({}), hostOf()]).toEqual([
    "unknown",
    "127.0.0.1",
    "127.0.0.1",
  ]);
});

test("a request without the trusted header is local only if Miniflare has made up its data centre", () => {
  const request = Object.assign(new Request("http://localhost"), { cf: { colo: "AMS" } });
  const access = { addressHeader: "CF-Connecting-IP" };
  expect(requestHost(request, access)).toBe("unknown");
  vi.stubGlobal(Symbol.for(DEV_GLOBAL), true);
  onTestFinished(() => void vi.unstubAllGlobals());
  expect(requestHost(request, access)).toBe("127.0.0.1");
});

const CREDENTIALS = { tokenId: "id", secretHash: Uint8Array.of(1, 2) };

test("an accepted token is recognized only with its secret, and only until it is refused", () => {
  const tokens = new AcceptedTokens();
  tokens.add(CREDENTIALS);
  expect(tokens.has({ ...CREDENTIALS })).toBe(true);
  expect(tokens.has({ ...CREDENTIALS, secretHash: Uint8Array.of(1, 3) })).toBe(false);
  expect(tokens.has({ ...CREDENTIALS, tokenId: "other" })).toBe(false);
  tokens.delete(CREDENTIALS);
  expect(tokens.has(CREDENTIALS)).toBe(false);
});

test("a token that one cluster has accepted does not bypass the limits of another", () => {
  const [a, b] = [{}, {}];
  acceptedTokensOf(a).add(CREDENTIALS);
  expect([a, b].map((one) => acceptedTokensOf(one).has(CREDENTIALS))).toEqual([true, false]);
});

test.each([
  ["SCRAM-SHA-256", "sha256", 32],
  ["SCRAM-SHA-512", "sha512", 64],
] as const)("%s hashes each password with a new salt", async (mechanism, hash, sizeBytes) => {
  const salted = () => saltPassword("password", { mechanism, iterations: 3 }, webCryptoPbkdf2);
  const { salt, saltedPassword } = await salted();
  expect(Buffer.from(saltedPassword)).toEqual(pbkdf2Sync("password", salt, 3, sizeBytes, hash));
  expect((await salted()).salt).not.toEqual(salt);
});
