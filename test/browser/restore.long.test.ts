/** An open page while its cluster is restored, or created again with the same id. */

import { test } from "vitest";
import { AUTHENTICATION_REQUIRED } from "../../workers/gateway/auth/access.ts";
import { replaceableCluster } from "../support/replaceable-cluster.ts";
import { checkedBrowser } from "./checks.ts";

const browser = checkedBrowser();

test("a page drops the events of a lost history, and shows those of the new log", async () => {
  const { url, client, backUp, restore, createAgain } = await replaceableCluster({
    [AUTHENTICATION_REQUIRED]: "false",
  });
  const clusterId = await client.cluster.id();
  const file = await backUp();
  const page = await browser.open(url);
  let replaced: Promise<unknown> = Promise.resolve();
  // A page that sees the time without a cluster reloads for that reason.
  await page.route(/\/kafka\//, (route) => replaced.then(() => route.continue()));
  const eventOf = (id: number) => page.getByText(new RegExp(`Broker ${id}\\b`)).first();
  async function register(broker_id: number): Promise<void> {
    await client.brokers.register({ broker_id, listeners: [{ name: "HTTP", host: "b", port: 1 }] });
    await eventOf(broker_id).waitFor();
  }
  await register(101);
  for (const id of [102, 103, 104]) {
    replaced = id === 104 ? createAgain(clusterId) : restore(file);
    await replaced;
    await register(id);
    await eventOf(id - 1).waitFor({ state: "detached" });
  }
}, 300_000);
