/** The expiry of the certificates of the host that serves the request. */

import * as v from "valibot";
import { CERTIFICATES_HEADER } from "../http/front-headers.ts";
import { family } from "./text-format.ts";

const EXPIRIES = v.pipe(
  v.string(),
  v.parseJson(),
  v.array(v.object({ listener: v.string(), store: v.string(), expiryMs: v.number() })),
);

/** Empty on hosts without TLS. */
export function certificateFamily(headers: Headers): string {
  const parsed = v.safeParse(EXPIRIES, headers.get(CERTIFICATES_HEADER));
  return family(
    {
      name: "quorate_certificate_expiry_timestamp_seconds",
      help: "When the first certificate in this store of the scraped controller expires, in seconds since 1970.",
    },
    "gauge",
    (parsed.success ? parsed.output : []).map(({ expiryMs, ...labels }) => ({
      labels,
      value: expiryMs / 1000,
    })),
  );
}
