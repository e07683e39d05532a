/** The client side of SASL, with the example of RFC 7677. */

import { pbkdf2Sync } from "node:crypto";
import { expect, test } from "vitest";
import { saslClient } from "../../../../src/protocol/sasl/sasl-client.ts";

const OWN_NONCE = "rOprNGfwEbeRWgbNEkqO";
const NONCE = `${OWN_NONCE}%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0`;
const CHALLENGE = `r=${NONCE},s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096`;
const SIGNATURE = "v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=";

/** The messages of the client; null when it is done. */
function messages(...responses: string[]): (string | null)[] {
  const login = { mechanism: "SCRAM-SHA-256", username: "user", password: "pencil" } as const;
  const exchange = saslClient(login, { nonce: OWN_NONCE, pbkdf2: pbkdf2Sync });
  return ["", ...responses].map((response) => {
    const { value } = exchange.next(Buffer.from(response));
    return value ? Buffer.from(value).toString() : null;
  });
}

test("the client sends the messages of the RFC", () => {
  expect(messages(CHALLENGE, SIGNATURE)).toEqual([
    `n,,n=user,r=${OWN_NONCE}`,
    `c=biws,r=${NONCE},p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=`,
    null,
  ]);
});

test.each([
  ["signature of the server is wrong", [CHALLENGE, SIGNATURE.replace("6", "7")]],
  ["signature of the server is wrong", [CHALLENGE, "v=AAAA"]],
  ["invalid SCRAM server-final-message", [CHALLENGE, ""]],
  ["does not continue that of the client", [CHALLENGE.replace("rOpr", "else")]],
  ["demands 1 SCRAM iterations", [CHALLENGE.replace("4096", "1")]],
  ["demands 99999999 SCRAM iterations", [CHALLENGE.replace("4096", "99999999")]],
])("the client refuses a server: %s", (message, responses) => {
  expect(() => messages(...responses)).toThrow(message);
});
