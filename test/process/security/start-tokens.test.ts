/**
 * With an authorizer, `quorate start` serves HTTP only to clients that can read its local token.
 */

import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { start } from "../../../host/local/start.ts";
import { startQuorum } from "../../../host/local/testing.ts";
import { MAIN, startArguments } from "../../support/command.ts";
import { WITH_AUTHORIZER } from "../../unit/gateway/live-gateway.ts";

test.each([false, true])(
  "an authorizer makes quorate start require the local token, with processes=%s",
  async (processes) => {
    const options = { ...(await startArguments()), processes, properties: WITH_AUTHORIZER };
    const lines: string[] = [];
    const quorum = await start({ ...options, program: MAIN }, (line) => lines.push(line));
    onTestFinished(quorum.close);
    const { clusterId } = quorum;
    const path = join(options.data, "local-token");
    for (const offset of processes ? [0, 1, 2] : [0]) {
      const url = `http://127.0.0.1:${options.httpPort + offset}`;
      const anonymous = await fetch(`${url}/kafka/v3/clusters/${clusterId}/backup`);
      expect(anonymous.status).toBe(401);
      expect(await anonymous.text()).toContain(path);
      const setPassword = (token: string) =>
        new QuorateClient({ url, token }).scramUsers.set("admin", "SCRAM-SHA-256", {
          password: "secret",
        });
      await expect(setPassword("wrong")).rejects.toMatchObject({ status: 401 });
      await setPassword(readFileSync(path, "utf8"));
    }
    expect(statSync(path).mode & 0o777).toBe(0o600);
    expect(lines.join("\n")).toContain(`the HTTP API requires the token in ${path}.`);
    expect(lines.join("\n")).not.toContain(readFileSync(path, "utf8"));
  },
);

test.each([
  [{}, 401],
  [{ "quorate.http.authentication.required": "false" }, 200],
])(
  "a test quorum with an authorizer and %j serves its own client, and others get %i",
  async (more, status) => {
    const quorum = await startQuorum({ brokers: 1, properties: { ...WITH_AUTHORIZER, ...more } });
    onTestFinished(quorum.stop);
    expect(await quorum.client.brokers.list().all()).toMatchObject([{ broker_id: 11 }]);
    expect((await fetch(`${quorum.url}/kafka/v3/clusters`)).status).toBe(status);
  },
);
