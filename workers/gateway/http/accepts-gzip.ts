/** Content negotiation for the large public responses. */

/** Cloudflare and Miniflare replace Accept-Encoding, and keep the client's own value in `cf`. */
export function acceptsGzip(request: Request): boolean {
  const { cf } = request as {
    readonly cf?: { readonly colo?: unknown; readonly clientAcceptEncoding?: unknown };
  };
  const accepted =
    cf?.colo === undefined ? request.headers.get("Accept-Encoding") : cf.clientAcceptEncoding;
  return String(accepted).includes("gzip");
}
