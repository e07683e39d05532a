/** The page at `/`. Where tokens are required, it shows no more than `/readyz` and `/v1/metadata/id` do. */

import { html, raw } from "hono/html";
import type { BrokerFacts } from "../../../src/controller/api/controller-facts.ts";
import { withDeadline } from "../http/timers.ts";
import type { QuorumClient } from "../quorum/quorum-client.ts";
import { readiness } from "../quorum/readiness.ts";
import type { GatewayContext } from "../routing/gateway-context.ts";
import { contentSecurityPolicy, STYLE } from "./page-style.ts";

type Row = readonly [name: string, value: string | number];

const TIMEOUT_MS = 2000;

/** Responds with status 200 in every state of the quorum. */
export async function statusPage(context: GatewayContext): Promise<Response> {
  const quorum = context.get("quorum");
  const rows = await statusRows(quorum);
  const more = quorum.access.isRequired
    ? html`<p>Brokers and topics need an access token: run <code>quorate status</code>.</p>`
    : html`<nav><a href="/kafka/v3/clusters">Cluster as JSON</a><a href="/metrics">Metrics</a></nav>`;
  const page = html`<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width"><title>Quorate</title>
<style>${raw(STYLE)}</style></head><body><h1>Quorate</h1>
<table>${rows.map(([name, value]) => html`<tr><th>${name}</th><td>${value}</td></tr>`)}</table>
<p><a href="/docs">Reference of the HTTP API</a></p>${more}</body></html>
`;
  return context.html(page, 200, { "Content-Security-Policy": await contentSecurityPolicy() });
}

async function statusRows(quorum: QuorumClient): Promise<Row[]> {
  const found = await readiness(quorum.directory, quorum.timers);
  if (found.kind === "not-formatted")
    return [["Status", "No cluster exists. Create it with: quorate create-cluster"]];
  if (found.kind === "no-majority")
    return [
      ["Status", "No active controller. Check that a majority of the controllers is running."],
    ];
  return [
    ["Status", "Ready"],
    ["Cluster id", found.clusterId],
    ["Active controller", `${found.controllerId}, epoch ${found.asOf.epoch}`],
    ...(quorum.access.isRequired ? [] : await metadataRows(quorum, found.controllerId)),
  ];
}

/** From the metrics, which count topics and partitions without reading them. */
async function metadataRows({ directory, timers }: QuorumClient, leaderId: number): Promise<Row[]> {
  const call = directory.call(leaderId, { kind: "metrics", sender: null });
  const reply = await withDeadline(timers, TIMEOUT_MS, call).catch(() => null);
  if (reply?.kind !== "metrics" || reply.facts.metadata === null) return [];
  const { brokers, counts } = reply.facts.metadata;
  return [
    ["Brokers", brokers.map(brokerText).join(", ") || "none"],
    ["Topics", counts?.topics ?? "being counted"],
    [
      "Partitions",
      counts === null
        ? "being counted"
        : `${counts.partitions}, ${counts.offlinePartitions} offline`,
    ],
  ];
}

function brokerText({ brokerId, registration }: BrokerFacts): string {
  return `${brokerId} (${registration})`;
}
