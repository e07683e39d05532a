/** The properties `ssl.*`, and the content of the stores. */

import type { Row } from "./row.ts";

export const TLS_ROWS: readonly Row[] = [
  {
    title: "a key store that does not exist",
    apache: "refused",
    configure: ({ folder }) => ({
      properties: {
        "listener.security.protocol.map": "CONTROLLER:SSL",
        "ssl.keystore.location": `${folder}/missing.jks`,
        "ssl.keystore.password": "secret",
      },
    }),
  },
];
