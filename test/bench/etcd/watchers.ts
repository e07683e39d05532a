/** A watcher of each system. Each has its own connection, and emits the text that it receives. */

import { once } from "node:events";
import { Agent, type IncomingMessage, type RequestOptions, request } from "node:http";
import { PassThrough, type Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { Watch } from "../../../client/calls/watch.ts";
import { LOOPBACK } from "../../../host/ports.ts";

/** Longer than the text that stands for a change. */
const TAIL_CHARACTERS = 64;

/** Resolves when a watcher has received the text. */
export function untilContains(watch: Readable, text: string): Promise<void> {
  return new Promise((resolve, reject) => {
    let tail = "";
    const onData = (chunk: string): void => {
      tail = tail.slice(-TAIL_CHARACTERS) + chunk;
      if (!tail.includes(text)) return;
      watch.off("data", onData).off("close", onClose);
      resolve();
    };
    const onClose = (): void => reject(new Error("A watch has ended"));
    watch.on("data", onData).once("close", onClose);
  });
}

async function responseTo(options: RequestOptions, body?: string): Promise<IncomingMessage> {
  const sent = request({ host: LOOPBACK, ...options }).end(body);
  const [response] = (await once(sent, "response")) as [IncomingMessage];
  if (response.statusCode === 200) return response;
  throw new Error(`Cannot watch: ${response.statusCode} ${await text(response)}`);
}

/**
 * The reads of a `MetadataCache`, without `fetch`, which would take CPU time from the servers.
 * `updatesPath` ends with a query. Resolves after the image.
 */
export async function pollQuorate(port: number, updatesPath: string): Promise<Readable> {
  const agent = new Agent({ keepAlive: true });
  const output = new PassThrough({ encoding: "utf8" })
    .resume()
    .once("close", () => agent.destroy());
  const watch = new Watch(async ({ position = "", waitMs }) => {
    const path = `${updatesPath}&position=${position}&wait_ms=${waitMs}`;
    const body = await text(await responseTo({ port, path, agent }));
    output.write(body);
    return { value: JSON.parse(body) };
  });
  while (!watch.isWaiting) await watch.next(undefined);
  const follow = async (): Promise<void> => {
    while (!output.destroyed) await watch.next(undefined);
  };
  follow().catch((error) => output.destroy(error));
  return output;
}

/** Opens a stream of Server-Sent Events. Resolves after the image. */
export async function streamQuorate(port: number, path: string): Promise<Readable> {
  const response = await responseTo({ port, path, agent: false });
  await untilContains(response.setEncoding("latin1"), '"type":"COMMIT"');
  return response;
}

/** Resolves when etcd has confirmed the watch. */
export async function watchEtcd(port: number, key: string): Promise<Readable> {
  const body = JSON.stringify({ create_request: { key: btoa(key) } });
  const response = await responseTo(
    { port, method: "POST", path: "/v3/watch", agent: false },
    body,
  );
  await once(response.setEncoding("latin1"), "data");
  return response;
}
