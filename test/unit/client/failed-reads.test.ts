/** `quorate status` and `quorate doctor` while one of the routes that they read fails. */

import { expect, test } from "vitest";
import { collectFacts } from "../../../cli/doctor/collect-facts.ts";
import { reportOf } from "../../../cli/doctor/report.ts";
import { EXIT_STATUS, readStatus } from "../../../cli/inspection/status.ts";
import { statusScreens } from "../../../cli/inspection/status-screens.ts";
import { explain } from "../../../host/output/explain.ts";
import { LiveGateway } from "../gateway/live-gateway.ts";
import { liveClient } from "./live-client.ts";

const FROM_PROXY =
  "The response has the status 403, and is not from Quorate. Check any proxy in between.";
const LIMITS_PAGE = "See docs/operating/cloudflare-pricing.md#when-you-reach-a-limit.";
const proxyPage = () => new Response("<h1>Refused</h1>", { status: 403 });

/** A client of a healthy cluster, for which the paths with this ending fail. */
function clientWithout(ending: string, respond = proxyPage, gateway = healthyGateway()) {
  const fetch = async (url: string, init: RequestInit) =>
    new URL(url).pathname.endsWith(ending) ? respond() : gateway.raw(url, init);
  return liveClient(gateway, { fetch, maxTries: 1 }).client;
}

function healthyGateway(): LiveGateway {
  return LiveGateway.formatted(7, { controllers: [1] });
}

const PARTS = { leader: /^Leader {2}/m, counts: /^Topics /m, brokers: /^No brokers registered/m };

test.each([
  ["/metrics", null, "leader counts brokers"],
  ["/readyz", "whether changes can be committed", "leader counts brokers"],
  ["/members", "for faults and overdue backups", "leader counts brokers"],
  ["/quorum", "the lag of the controllers", "counts brokers"],
  ["/brokers", "the brokers", "leader counts"],
  ["/counts", "the partitions", "leader brokers"],
])(
  "without %s, status says what it cannot check, and shows the rest",
  async (path, subject, rest) => {
    const { health, problems, lines } = await readStatus(clientWithout(path));
    expect([health, ...problems]).toEqual(
      subject === null ? ["healthy"] : ["unknown", `Cannot check ${subject}. ${FROM_PROXY}`],
    );
    expect(EXIT_STATUS[health]).toBe(subject === null ? 0 : 4);
    const shown = Object.entries(PARTS).filter(([, pattern]) => pattern.test(lines.join("\n")));
    expect(shown.map(([name]) => name).join(" ")).toBe(rest);
  },
);

test("a known problem decides the health, even if something else cannot be checked", async () => {
  const gateway = LiveGateway.formatted();
  gateway.kill((gateway.cluster.leader() % 3) + 1);
  const { health, problems } = await readStatus(clientWithout("/readyz", proxyPage, gateway));
  expect([health, problems.length]).toEqual(["degraded", 2]);
});

test("status still reports a stopped controller if its second read of the members fails", async () => {
  const gateway = LiveGateway.formatted();
  gateway.kill((gateway.cluster.leader() % 3) + 1);
  let reads = 0;
  const fetch = async (url: string, init: RequestInit) =>
    new URL(url).pathname.endsWith("/members") && ++reads > 1
      ? proxyPage()
      : gateway.raw(url, init);
  const { health } = await readStatus(liveClient(gateway, { fetch, maxTries: 1 }).client);
  expect([health, reads]).toEqual(["degraded", 2]);
});

test("a proxy's 503 is not taken for a cluster without an active controller", async () => {
  const respond = () => new Response("<h1>Busy</h1>", { status: 503 });
  const { health, problems } = await readStatus(clientWithout("/quorum", respond));
  expect([health, ...problems]).toEqual([
    "unknown",
    `Cannot check the lag of the controllers. ${FROM_PROXY.replace("403", "503")}`,
  ]);
});

test("status reports stopped controllers, even if it cannot read their faults", async () => {
  const gateway = healthyGateway();
  const client = clientWithout("/metrics", proxyPage, gateway);
  await readStatus(client);
  gateway.kill(1);
  const { health, lines } = await readStatus(client);
  expect([health, lines.at(-1)]).toEqual(["unavailable", `Cannot check for faults. ${FROM_PROXY}`]);
});

test("status fails if no route responds", async () => {
  await expect(readStatus(clientWithout(""))).rejects.toThrow("HTTP 403 <h1>Refused</h1>");
});

test("status fails if Quorate itself refuses one of its reads", async () => {
  const respond = () => Response.json({ error_code: 40101, message: "Revoked." }, { status: 401 });
  await expect(readStatus(clientWithout("/brokers", respond))).rejects.toThrow("Revoked.");
});

test("status --watch keeps the status if it cannot read the events", async () => {
  const { value } = await statusScreens(clientWithout("/log"), 0).next();
  expect([value?.health, value?.lines.at(-1)]).toEqual([
    "healthy",
    `Cannot read the events. ${FROM_PROXY}`,
  ]);
});

test.each([
  ["/metrics", "certificates", "Cannot read the certificates in http://127.0.0.1:8080/metrics."],
  ["/readyz", "quorum", "Cannot check whether changes can be committed."],
  ["/members", "quorum", "Cannot check for faults."],
  ["/quorum", "quorum", "Cannot check the lag of the controllers."],
])("without %s, the doctor marks the check %s, and makes the others", async (path, name, text) => {
  const gateway = { url: "http://127.0.0.1:8080", client: clientWithout(path) };
  const sources = { others: [], backupPath: undefined, maxBackupAgeMs: 0 };
  const { checks } = reportOf(await collectFacts(gateway, sources));
  const check = (wanted: string) => checks.find((one) => one.name === wanted);
  expect([check(name)?.status, check(name)?.findings[0]?.message]).toEqual([
    "unknown",
    `${text} ${FROM_PROXY}`,
  ]);
  expect(check("partitions")?.status).toBe("ok");
});

test.each([
  ["error code: 1027", /Free plan's daily requests for Workers \(error 1027\)/],
  [`${"<div>".repeat(100)}<span class="cf-error-code">1027</span>`, /Free plan/],
  ["error code: 1103", /spending limit for Workers \(error 1103\)/],
])("a command names the limit at which Cloudflare refuses the Worker: %#", async (body, limit) => {
  const client = clientWithout("", () => new Response(body, { status: 429 }));
  const text = await readStatus(client).then(JSON.stringify, explain);
  expect(text).toMatch(limit);
  expect(text.endsWith(LIMITS_PAGE)).toBe(true);
});

test("another error of Cloudflare is not taken for a limit", async () => {
  const client = clientWithout("", () => new Response("error code: 1101", { status: 500 }));
  expect(await readStatus(client).catch(explain)).toBe(
    "HTTP 500 error code: 1101. This response is not from Quorate. Retry later.",
  );
});

test("an error of Quorate is not taken for a limit, even if it quotes such a code", async () => {
  const message = "Topic 'error-1027' already exists.";
  const respond = () => Response.json({ error_code: 40002, message }, { status: 400 });
  const creation = clientWithout("/topics", respond).topics.create({ topic_name: "error-1027" });
  await expect(creation).rejects.toMatchObject({ message, reason: null });
});

test("status names a limit that stops the leader, although the controllers respond", async () => {
  const init = { status: 503, headers: { "Quorate-Error-Reason": "account-limit" } };
  const respond = () => Response.json({ error_code: 50003, message: "A limit." }, init);
  expect(await readStatus(clientWithout("/quorum", respond)).catch(explain)).toBe(
    `A limit. ${LIMITS_PAGE}`,
  );
});
