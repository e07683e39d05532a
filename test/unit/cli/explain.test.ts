import { expect, test } from "vitest";
import { QuorateError } from "../../../client/http/quorate-error.ts";
import { explain } from "../../../host/output/explain.ts";

test.each([
  [
    null,
    null,
    "SSL routines:wrong version number.",
    " This address does not use TLS. Try http://.",
  ],
  [
    null,
    null,
    "Hostname/IP does not match certificate's altnames.",
    " Use a host name that the certificate lists. For an address, it needs a subjectAltName with IP: instead of DNS:.",
  ],
  [503, 50302, "The active controller (2) is an Apache controller.", ""],
])(
  "the error %s %s %s does not suggest that the quorum is down",
  (status, errorCode, message, advice) => {
    expect(explain(new QuorateError(message, { status, errorCode }))).toBe(message + advice);
  },
);
