/** The console on a cluster that requires access tokens and enforces ACLs. */

import type { Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { allowRoles, type Roles } from "../../cli/access/acl.ts";
import { QuorateClient } from "../../client/quorate-client.ts";
import { activate, eventRow, loaded, show, texts } from "../harness/browser/browser.ts";
import { LOAD_PROPERTIES } from "../harness/browser/record-load.ts";
import { SCREENS, type StartedQuorum, startQuorum } from "../harness/browser/started-quorum.ts";
import { KEEPS_LEADER } from "../harness/keeps-leader.ts";
import { checkedBrowser, expectAccessible } from "./checks.ts";

const MARKUP = "<img src=x onerror=alert(1)>";
const BROKER = {
  broker_id: 12,
  rack: MARKUP,
  listeners: [{ name: "PLAINTEXT", host: "kafka-12.example.com", port: 9092 }],
};

const browser = checkedBrowser();
let quorum: StartedQuorum;

beforeAll(async () => {
  quorum = await startQuorum([], {
    ...LOAD_PROPERTIES,
    ...KEEPS_LEADER,
    "super.users": "User:admin;User:ANONYMOUS",
    "quorate.http.authentication.required": "true",
    "broker.session.timeout.ms": 3_600_000,
    "metadata.max.retention.bytes": 1,
    "quorate.cleaning.interval.ms": 100,
    "quorate.history.records": 400,
  });
});
afterAll(() => quorum?.close());

async function tokenOf(principal: string, roles: Roles = { readOnly: true }) {
  await allowRoles(quorum.client, principal, roles);
  return (await quorum.client.accessTokens.create({ principal, description: MARKUP })).value;
}

async function signIn(page: Page, token: string): Promise<void> {
  await page.locator("[name=token]:focus").waitFor();
  await page.keyboard.insertText(token);
  await page.keyboard.press("Enter");
  await page.locator("footer").waitFor();
  await loaded(page);
}

async function signedIn(path: string, roles?: Roles) {
  const token = await tokenOf(roles ? "User:monitor" : "User:viewer", roles);
  const page = await browser.open(quorum.url + path);
  await signIn(page, token.access_token);
  return { page, token };
}

test("an empty cluster shows how to join a broker", async () => {
  const { page } = await signedIn("/");
  expect((await texts(page, ".empty code"))[0]).toContain(
    `--cluster-id ${await quorum.client.cluster.id()}`,
  );
  await expectAccessible(page, "empty");
});

test("a viewer's token opens every screen, is stored nowhere, and cannot register a broker", async () => {
  const { client, url } = quorum;
  const { broker_epoch } = (await client.brokers.register(BROKER)).value;
  await client.brokers.heartbeat(12, { broker_epoch, current_metadata_offset: broker_epoch });
  await client.topics.create({ topic_name: "orders", partitions_count: 4 });
  const { page, token } = await signedIn("/tour");
  const failed: string[] = [];
  page.on("response", (response) => response.ok() || failed.push(response.url()));
  for (const path of Object.values(SCREENS)) {
    await show(page, path);
    expect(await texts(page, ".empty, .problem"), path).toEqual([]);
  }
  expect(failed).toEqual([]);
  expect(
    await page.evaluate(() => [Object.keys(localStorage), sessionStorage.length, document.cookie]),
  ).toEqual([[expect.stringMatching(/^quorate\.tour /)], 0, ""]);
  const viewer = new QuorateClient({ url, token: token.access_token });
  await expect(viewer.brokers.register({ ...BROKER, broker_id: 13 })).rejects.toMatchObject({
    status: 403,
  });
});

test("a part that the token may not read names its permission, and the other parts stay live", async () => {
  const { page } = await signedIn("/", { monitor: true });
  expect(await texts(page, ".empty")).toEqual([
    expect.stringMatching(/needs another permission.*READ.*acl allow User:monitor --read-only/),
  ]);
  await quorum.client.topics.create({ topic_name: "x".repeat(249) });
  await page.getByText("Partitions in 2 topics").waitFor();
  await expectAccessible(page, "forbidden");

  for (const [path, title] of Object.entries({
    "/topics": "You may not describe any of the topics.",
    "/topics?q=ord": 'No topic begins with "ord", or none that you may describe.',
    "/topics?state=offline": "No partition is offline, or none that you may describe.",
    "/brokers/12": "This broker has no partitions, or none that you may describe.",
  })) {
    await show(page, path);
    await expect.poll(() => texts(page, ".empty strong")).toContain(title);
  }
});

test("a token without permissions is told so on Topics, and not advised to create one", async () => {
  const { value } = await quorum.client.accessTokens.create({ principal: "User:nobody" });
  const page = await browser.open(`${quorum.url}/topics`);
  await signIn(page, value.access_token);
  expect(await texts(page, ".empty strong")).toEqual(["This part needs another permission."]);
  await expectAccessible(page, "no-permission");
});

test("the sign-in takes a pasted header, keeps its checkbox, and shows no screen for a wrong token", async () => {
  const page = await browser.open(quorum.url);
  await page.getByLabel("Stay signed in").check();
  await page.fill("[name=token]", "my token");
  await page.keyboard.press("Enter");
  await page.getByText("This is not a token.").waitFor();

  const release = Promise.withResolvers<void>();
  await page.route(/\/kafka\//, (route) => release.promise.then(() => route.continue()));
  const polled = page.waitForRequest(/quorum\/members/);
  await page.fill("[name=token]", "kr_wrong");
  await page.keyboard.press("Enter");
  await polled;
  expect(await texts(page, "main, footer")).toEqual(["Checking the token…"]);
  release.resolve();

  await signIn(page, `Bearer ${(await tokenOf("User:viewer")).access_token}`);
  await page.reload();
  await page.getByRole("button", { name: "User:viewer · Settings" }).waitFor();
});

test("a revoked token leads to the sign-in, and a new one back to the same screen", async () => {
  const { page, token } = await signedIn("/log?topic=orders");
  const before = await texts(page, "main");
  await quorum.client.accessTokens.revoke(token.token_id);
  await expect
    .poll(() => texts(page, "[role=alert]"))
    .toEqual(["The access token is invalid, expired or revoked."]);
  await expectAccessible(page, "sign-in");
  await signIn(page, (await tokenOf("User:viewer")).access_token);
  expect(await texts(page, "main")).toEqual(before);
});

test("markup in a rack, a client id and a token's description is shown as text", async () => {
  await quorum.client.quotas.alter({
    entity: { "client-id": MARKUP },
    quotas: [{ name: "producer_byte_rate", value: 1 }],
  });
  const { page } = await signedIn("/log");
  await eventRow(page, `client-id ${MARKUP} was set`).waitFor();
  await activate(eventRow(page, `was issued (${MARKUP})`).getByText("Records"));
  await expectAccessible(page, "opened-event");
  for (const path of ["/", "/log", "/log?view=records", "/brokers", "/brokers/12", "/compare"]) {
    await show(page, path);
    expect(await page.textContent("main"), path).toContain(MARKUP);
    expect(await page.locator("img").count()).toBe(0);
  }
  await show(page, "/topics");
  await expectAccessible(page, "long-name");
});

test("bidirectional, zero-width and control characters are shown as code points", async () => {
  await quorum.client.brokers.register({ ...BROKER, broker_id: 14, rack: "a\u202eb\u200b" });
  const { page } = await signedIn("/log?topic=a%1B%0Ab");
  expect(await page.textContent(".commands")).toContain("'a<U+001B><U+000A>b'");
  for (const path of ["/log?view=records", "/brokers", "/brokers/14", "/compare"]) {
    await show(page, path);
    expect(await page.textContent("main"), path).toContain("a<U+202E>b<U+200B>");
  }
});

test("a name from a link is quoted in the commands to copy", async () => {
  const { page } = await signedIn(`/log?topic=${encodeURIComponent("a'; reboot #")}`);
  expect(await page.locator(".commands .command code").nth(1).textContent()).toBe(
    `quorate log --follow --topic 'a'\\''; reboot #' --url ${quorum.url}`,
  );
});

test("after the log is cleaned every screen works, and old moments say where the history begins", async () => {
  const { client } = quorum;
  const { offset: old } = await client.topics.create({ topic_name: "old" });
  for (const topic_name of ["first", "second"]) {
    await client.topics.create({ topic_name, partitions_count: 500 });
    await client.snapshots.create();
  }
  await expect
    .poll(async () => (await client.log.batch()).value.log_start_offset)
    .toBeGreaterThan(1000);
  await expect
    .poll(async () => (await client.log.batch()).value.oldest_offset)
    .toBeGreaterThan(old!);
  const { page } = await signedIn("/log");
  await page.getByText("A snapshot has replaced the older records.").waitFor();
  await show(page, `/compare?from=${old! - 1}&to=${old}`);
  await page.getByText(`Offset ${old} is before the kept history`).waitFor();
  await show(page, `/?at=${old}`);
  expect(await texts(page, "h1")).toEqual([`Offset ${old} is not available`]);
  await activate(page.getByRole("link", { name: "Go to offset" }));
  await expectAccessible(page, "cleaned-now");
  for (const search of [
    "",
    `?at=${(await client.log.batch()).value.log_start_offset - 1}`,
    new URL(page.url()).search,
  ]) {
    for (const path of Object.values(SCREENS)) {
      await show(page, path + search);
      // The oldest state is kept without the records after it, which Compare needs.
      const problems = (await texts(page, ".problem")).filter(
        (text) => !text.includes("before the kept history"),
      );
      expect.soft(problems, path + search).toEqual([]);
    }
  }
  await show(page, SCREENS.why);
  await page.getByText("where the kept history begins").waitFor();
  await expectAccessible(page, "cleaned-why");
  await show(page, "/compare");
  await activate(page.locator("summary", { hasText: "Snapshots" }));
  await page.getByText("deleted: size limit").waitFor();
  await expectAccessible(page, "cleaned-compare");
});

test("a comparison whose start is no longer retained begins again", async () => {
  const { page } = await signedIn("/brokers");
  await page.route(
    /\/diff\?/,
    (route) =>
      route.continue({
        url: route
          .request()
          .url()
          .replace(/from=\d+/, "from=10"),
      }),
    { times: 1 },
  );
  const refused = page.waitForResponse((response) => response.status() === 400);
  await show(page, "/compare");
  await refused;
  expect(await texts(page, ".problem, .empty strong")).toEqual(["Nothing differs."]);
});
