/** The gateway of a machine, without the process of its controller. */

import { expect, onTestFinished, test, vi } from "vitest";
import { CallSockets } from "../../../host/network/front/call-socket.ts";
import { startHttpFront } from "../../../host/network/front/http-front.ts";
import type { Env } from "../../../workers/bindings/env.ts";
import { HOST_VARIABLE } from "../../../workers/bindings/host.ts";
import { createFetchHandler } from "../../../workers/gateway/entry/serve.ts";
import { linkedGateway } from "../../../workers/machine/controller-link.ts";

test("requests get 503 while workerd does not run", async () => {
  // The front replaces these, and other test files share this thread.
  vi.stubGlobal("Request", Request).stubGlobal("Response", Response);
  onTestFinished(() => void vi.unstubAllGlobals());
  const serve = createFetchHandler(() => null, linkedGateway(1, new CallSockets("/missing", 1)));
  const env = { [HOST_VARIABLE]: "gateway" } as unknown as Env;
  const front = await startHttpFront({
    listener: "HTTP",
    host: "127.0.0.1",
    port: 0,
    tls: null,
    expiries: () => [],
    gateway: (request) => serve(request, env, {} as ExecutionContext),
    writeLine: () => undefined,
  });
  onTestFinished(() => front.close());
  const response = await fetch(`http://127.0.0.1:${front.port}/livez`);
  expect([response.status, await response.json()]).toEqual([
    503,
    { error_code: 50003, message: "The process of this controller is not running." },
  ]);
});
