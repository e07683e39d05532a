/**
 * `quorate doctor` against three `quorate controller` processes with TLS, and against a deployment
 * under Miniflare.
 */

import { join } from "node:path";
import { convertV4MiniflareOptions, Miniflare } from "miniflare";
import { expect, onTestFinished, test, vi } from "vitest";
import { builtWorker } from "#worker";
import { collectFacts } from "../../../cli/doctor/collect-facts.ts";
import { type Report, reportOf } from "../../../cli/doctor/report.ts";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { firstTokenText } from "../../../host/storage/secrets/first-token.ts";
import { newSecret } from "../../../host/storage/secrets/secret-sources.ts";
import { COMPATIBILITY } from "../../../host/workerd/process-config.ts";
import { STANDARD_AUTHORIZER } from "../../../src/controller/config/controller-config.ts";
import { Authority } from "../../harness/certificates.ts";
import { startControllers } from "../../harness/controllers.ts";
import { quorate, testFolder } from "../../support/command.ts";

/** Their results depend on the load of the machine. */
const TIMED = ["round-trips", "flush", "clocks"] as const;

/** The status and the findings of each check that is not skipped. */
function resultsOf({ checks }: Report): Record<string, string[]> {
  return Object.fromEntries(
    checks
      .filter(({ status }) => status !== "skipped")
      .map(({ name, status, findings }) => [name, [status, ...findings.map((one) => one.message)]]),
  );
}

/** For each voter, the others to which it has measured a round trip. */
function reachedBy({ diagnostics }: Report): (number[] | undefined)[] | undefined {
  return diagnostics?.voters.map(({ probe }) =>
    probe?.round_trips.flatMap((one) => (one.duration_ms === null ? [] : one.controller_id)),
  );
}

/** Controller 2 listens on all addresses, and the certificate of controller 3 expires in 3 days. */
async function startMachines() {
  const folder = testFolder();
  const authority = new Authority(folder);
  vi.stubEnv("BOOTSTRAP_TOKEN", newSecret());
  const quorum = await startControllers({
    folder,
    ids: [1, 2, 3],
    properties: ({ id, port, httpPort }) => ({
      ...authority.properties(authority.issue(`voter-${id}`, { days: id === 3 ? 3 : 30 })),
      listeners: `CONTROLLER://${id === 2 ? "0.0.0.0" : "127.0.0.1"}:${port}`,
      "advertised.listeners": `CONTROLLER://127.0.0.1:${port}`,
      "listener.security.protocol.map": "CONTROLLER:SSL",
      "ssl.client.auth": "required",
      "ssl.principal.mapping.rules": "RULE:^CN=voter.*$/voter/",
      "quorate.http.listener": `https://127.0.0.1:${httpPort}`,
      "quorate.http.ssl.keystore.location": authority.issue(`web-${id}`).storePath,
      "quorate.http.authentication.required": "true",
      "authorizer.class.name": STANDARD_AUTHORIZER,
      "super.users": "User:admin;User:voter",
    }),
  });
  onTestFinished(quorum.close);
  const urls = quorum.controllers.map(({ httpPort }) => `https://127.0.0.1:${httpPort}`);
  const env = {
    QUORATE_URL: urls[0] ?? "",
    QUORATE_TOKEN: await firstTokenText(quorum.clusterId),
    NODE_EXTRA_CA_CERTS: authority.path,
  };
  vi.unstubAllEnvs();
  return { folder, controllers: quorum.controllers, urls, env };
}

test("quorate doctor finds the mistakes of self-hosted controllers, and exits with 0 to 4", async () => {
  const { folder, controllers, urls, env } = await startMachines();
  const doctor = (skipped: readonly string[], ...args: string[]) => {
    const skip = ["--skip", [...TIMED, ...skipped].join()];
    const { status, stdout } = quorate(["doctor", "--json", ...skip, ...args], { env });
    return { ...(JSON.parse(stdout) as Report), exit: status };
  };
  await expect.poll(() => quorate(["status"], { env }).status).toBe(0);
  expect(quorate(["backup", join(folder, "first.backup")], { env }).status).toBe(0);
  const others = ["--url", urls.join()];
  await expect
    .poll(() => {
      const report = doctor([], "--backup", folder, ...others);
      return { ...resultsOf(report), exit: report.exit, reached: reachedBy(report)?.join(" ") };
    })
    .toEqual({
      quorum: ["ok"],
      locations: ["warning", expect.stringContaining("localhost stops controllers 1, 2, 3")],
      isolates: ["ok"],
      partitions: ["ok"],
      history: ["ok"],
      properties: ["ok"],
      protection: ["ok"],
      certificates: [
        "warning",
        expect.stringMatching(/^The keystore of CONTROLLER at controller 3 expires in 2 days/),
      ],
      backup: ["ok"],
      access: [
        "warning",
        expect.stringMatching(/^Controller 2: quorate.voter.principals is not set/),
      ],
      exit: 2,
      reached: "2,3 1,3 1,2",
    });
  const accepted = ["locations", "access"];
  await expect.poll(() => doctor(accepted).exit).toBe(4);
  await expect.poll(() => doctor([...accepted, "certificates", "backup"]).exit).toBe(0);

  expect(quorate(["doctor"], { env: { ...env, QUORATE_TOKEN: "" } })).toEqual({
    status: 77,
    stdout: "",
    stderr: expect.stringContaining("Pass a valid access token"),
  });
  expect(quorate(["doctor", "--url", `${urls[0]}/wrong`], { env })).toEqual({
    status: 1,
    stdout: "",
    stderr: expect.stringContaining(`Found no cluster at ${urls[0]}/wrong. Check --url.`),
  });

  await controllers[2]?.stop();
  await expect
    .poll(() => resultsOf(doctor([...accepted, "backup"], ...others)))
    .toEqual({
      quorum: ["warning", expect.stringMatching(/^Controller 3: controller-down/)],
      isolates: ["unknown", "Controller 3 was not measured: it does not respond."],
      partitions: ["ok"],
      history: ["ok"],
      properties: ["ok"],
      protection: ["ok"],
      certificates: [
        "unknown",
        expect.stringContaining(`Cannot reach ${urls[2]}`),
        expect.stringContaining("for controller 3."),
      ],
    });
  await controllers[1]?.stop();
  await expect.poll(() => doctor([]).exit).toBe(3);
}, 300_000);

test("a deployment reports its data centres, its shared isolate and its backups, and its log does not change", async () => {
  const BOOTSTRAP_TOKEN = newSecret();
  const outgoing: string[] = [];
  const miniflare = new Miniflare(
    convertV4MiniflareOptions({
      ...COMPATIBILITY,
      script: await builtWorker(),
      modules: true,
      cf: false,
      bindings: { BOOTSTRAP_TOKEN },
      durableObjects: {
        CONTROLLER: { className: "ControllerObject", useSQLite: true },
        REGISTRY: { className: "RegistryObject", useSQLite: true },
      },
      r2Buckets: ["BACKUPS"],
      outboundService: ({ url }) => {
        outgoing.push(url);
        return new Response("h=cloudflare.com\ncolo=FRA\nloc=DE\n") as never;
      },
      unsafeTriggerHandlers: true,
      handleStructuredLogs: () => {},
    }),
  );
  onTestFinished(() => miniflare.dispose());
  const { origin } = await miniflare.ready;
  const controllers = [1, 2, 3].map((id) => ({ id, host: "127.0.0.1", port: 9092 + id }));
  const creator = new QuorateClient({ url: origin, token: BOOTSTRAP_TOKEN });
  const token = (await creator.cluster.create({ controllers })).value.access_token;
  const gatewayAt = (url: string) => ({
    url,
    client: new QuorateClient({ url, token, fetch: miniflare.dispatchFetch as never }),
  });
  const sources = { others: [], backupPath: undefined, maxBackupAgeMs: 3_600_000 };
  const doctor = async (url: string) =>
    reportOf(await collectFacts(gatewayAt(url), sources), TIMED);

  await expect
    .poll(async () => resultsOf(await doctor(origin)))
    .toMatchObject({
      quorum: ["ok"],
      access: ["ok"],
      backup: ["warning", expect.stringMatching(/^The cluster has no backup there/)],
    });
  const judged = Object.keys(resultsOf(await doctor(origin)));
  expect(judged.filter((name) => /locations|isolates/.test(name))).toEqual([]);
  expect(outgoing).toEqual([]);

  await fetch(`${origin}/cdn-cgi/local/scheduled`);
  const { client } = gatewayAt(origin);
  await expect.poll(() => client.controllers.list().all()).toHaveLength(3);
  const before = (await client.quorum.get()).value;
  await expect
    .poll(async () => {
      const report = await doctor("http://quorate.example");
      return { ...resultsOf(report), reached: reachedBy(report)?.join(" ") };
    })
    .toMatchObject({
      locations: ["warning", expect.stringMatching(/^A failure of FRA stops controllers 1, 2, 3/)],
      isolates: ["warning", expect.stringMatching(/^Controllers 1, 2, 3 share a thread/)],
      backup: ["ok"],
      access: [
        "warning",
        ...["authorizer", "Use https"].map((words) => expect.stringContaining(words)),
      ],
      reached: "2,3 1,3 1,2",
    });
  expect(new Set(outgoing)).toEqual(new Set(["https://cloudflare.com/cdn-cgi/trace"]));
  const after = (await client.quorum.get()).value;
  // An election, which a busy machine can cause, writes one record.
  expect(after.high_watermark - after.election_count).toBe(
    before.high_watermark - before.election_count,
  );
});
