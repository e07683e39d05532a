/** The errors of requests that confuse the name of a cluster with its id. */

import { expect, test } from "vitest";
import { DEPLOYMENT_TOKEN, deploy } from "../../support/registry-deployment.ts";

const OTHERS = "Other clusters are under /clusters/<name>/kafka/v3/clusters/<cluster id>.";

test("each error gives the right path or field", async () => {
  const { url, owner, create } = await deploy({ vars: { CONTROLLER_COUNT: "1" } });
  const ask = async (path: string, token: string, method = "GET") => {
    const headers = { Authorization: `Bearer ${token}` };
    const response = await fetch(url + path, { method, headers });
    return `${response.status} ${(await response.json<{ message: string }>()).message}`;
  };
  const { token } = await create("fleet", { cluster_id: "abc" });
  expect(await ask("/kafka/v3/clusters/fleet/topics", token)).toBe(
    `404 Cluster fleet cannot be found. No cluster has the name default. ${OTHERS}`,
  );
  expect(await ask("/clusters/fleet/kafka/v3/clusters/fleet/topics", token)).toBe(
    `404 Cluster fleet cannot be found. The cluster named fleet is at /clusters/fleet/kafka/v3/clusters/abc. ${OTHERS}`,
  );
  expect(await ask("/clusters/fleet/topics", token)).toBe(
    "404 The API has no such path. Topics and brokers are under /clusters/fleet/kafka/v3/clusters/<cluster id>. Open /clusters/fleet/docs in a browser for the list of paths.",
  );
  const browser = { Authorization: "Basic cHJveHk6cGFzc3dvcmQ=", Accept: "text/html,*/*" };
  expect((await fetch(`${url}/clusters/fleet/topics`, { headers: browser })).status).toBe(200);

  await owner.cluster.create({ cluster_id: "one" });
  await expect(owner.cluster.create({ cluster_id: "two" })).rejects.toMatchObject({
    status: 409,
    message:
      'A cluster already exists: one. Nothing was changed. To get its first access token again, use its original settings, including --kafka-port 9093 ("first_port"). To create another cluster, give it a new "name".',
  });
  for (const method of ["GET", "DELETE"]) {
    expect(await ask("/registry/clusters/one", DEPLOYMENT_TOKEN, method)).toBe(
      "404 No cluster has the name one. A name can differ from the cluster id: GET /registry/clusters lists the names.",
    );
  }
  expect(await ask("/kafka/v3/clusters", DEPLOYMENT_TOKEN)).toMatch(
    /^401 The bearer token is not an access token\..* With the bootstrap token, GET \/registry\/clusters lists the clusters\.$/,
  );
  // The response does not reveal whether the id is that of the default cluster.
  const refusal = await ask("/kafka/v3/clusters/abc/topics", token);
  expect(refusal).toMatch(/^401 /);
  expect(refusal).toContain(
    "The token was sent to the cluster named default, because the URL has no /clusters/<name> prefix.",
  );
  expect(await ask("/kafka/v3/clusters/one/topics", token)).toBe(refusal);
});
