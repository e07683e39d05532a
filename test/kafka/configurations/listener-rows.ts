/** Listeners, and the endpoints that a controller advertises. */

import type { Row } from "./row.ts";

function staticVoter(address: string) {
  return {
    "controller.quorum.voters": `1@${address}`,
    "controller.quorum.bootstrap.servers": null,
  };
}

export const LISTENER_ROWS: readonly Row[] = [
  { title: "one PLAINTEXT listener", configure: () => ({}) },
  {
    title: "two listeners in lower case, one of which advertises another host and port 0",
    configure: ({ port, secondPort }) => ({
      properties: {
        "controller.listener.names": "CONTROLLER, SECOND",
        "listener.security.protocol.map": "controller:plaintext, second:PLAINTEXT",
        listeners: `second://localhost:${secondPort}, controller://127.0.0.1:${port}`,
        "advertised.listeners": "second://outside.example:0",
      },
      clients: [{}, { port: secondPort }],
    }),
  },
  {
    title: "a static voter with two listeners without a host",
    configure: ({ port, secondPort }) => ({
      properties: {
        ...staticVoter(`127.0.0.1:${port}`),
        "controller.listener.names": "CONTROLLER,SECOND",
        listeners: `CONTROLLER://:${port},SECOND://:${secondPort}`,
      },
      clients: [{}, { port: secondPort }],
    }),
  },
  {
    title: "a static voter at 0.0.0.0, and clients with IPv4 and IPv6",
    configure: ({ port }) => ({
      properties: {
        ...staticVoter(`localhost:${port}`),
        listeners: `CONTROLLER://0.0.0.0:${port}`,
      },
      clients: [{}, { host: "::1" }],
    }),
  },
  {
    title: "a dynamic voter without a host",
    configure: ({ port }) => ({ properties: { listeners: `CONTROLLER://:${port}` } }),
  },
  {
    title: "listeners for IPv4 and IPv6 on one port",
    configure: ({ port }) => ({
      properties: {
        "controller.listener.names": "CONTROLLER,SIX",
        "controller.quorum.bootstrap.servers": `CONTROLLER://127.0.0.1:${port}`,
        listeners: `CONTROLLER://127.0.0.1:${port},SIX://[::1]:${port}`,
      },
      clients: [{}, { host: "::1" }],
    }),
  },
  {
    title: "0.0.0.0 in advertised.listeners",
    configure: ({ port }) => ({
      properties: { "advertised.listeners": `CONTROLLER://0.0.0.0:${port}` },
    }),
    apache: "refused",
  },
  {
    title: "a static voter at [::]",
    configure: ({ port }) => ({
      properties: { ...staticVoter(`localhost:${port}`), listeners: `CONTROLLER://[::]:${port}` },
    }),
    difference: {
      quorate: ["served"],
      subject: "a static voter that listens at `[::]`, without `advertised.listeners`",
    },
  },
  {
    title: "0.0.0.0 in controller.quorum.voters",
    configure: ({ port }) => ({
      properties: { ...staticVoter(`0.0.0.0:${port}`), listeners: `CONTROLLER://:${port}` },
    }),
    apache: "refused",
    difference: {
      quorate: ["served"],
      subject: "a static voter whose address in `controller.quorum.voters` is `0.0.0.0`",
    },
  },
  {
    title: "controller.listener.names in lower case",
    configure: () => ({ properties: { "controller.listener.names": "controller" } }),
    apache: "refused",
    difference: { quorate: ["served"], subject: "`controller.listener.names` in lower case" },
  },
];
