// Reads per-controller values from the gateway's Prometheus metrics.

/** The values of a metric in the text of `/metrics`, by controller id. */
export function metricByController(metrics: string, name: string): Map<number, number> {
  const samples = metrics.matchAll(
    new RegExp(`^${name}\\{controller_id="(\\d+)"\\} (\\S+)$`, "gm"),
  );
  return new Map([...samples].map(([, id, value]) => [Number(id), Number(value)]));
}
