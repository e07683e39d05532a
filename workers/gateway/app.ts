/**
 * The gateway: a Hono application that serves the HTTP API. It does not keep the metadata itself. A
 * request passes through the middleware in `createApp` and reaches a route in `routes/`, which
 * usually calls the active controller. `quorum/leader-client.ts` finds that controller, and retries
 * the call if the leader changes.
 */

import { Hono } from "hono";
import { HTTPException } from "hono/http-exception";
import { TrieRouter } from "hono/router/trie-router";
import { getPath } from "hono/utils/url";
import { logJson } from "../../src/base/log-json.ts";
import { newLimitCounts } from "../../src/limits/limit-counts.ts";
import { errorText } from "../bindings/log.ts";
import { realTimers, type Timers } from "../bindings/timers.ts";
import type { WaitUntil } from "../bindings/wait-until.ts";
import { type Access, CLOUDFLARE_ADDRESS_HEADER } from "./auth/access.ts";
import { type Pbkdf2, webCryptoPbkdf2 } from "./auth/password-hash.ts";
import { type BoundCluster, ClusterBindings } from "./cluster-bindings.ts";
import { basePathOf, clusterNameOf, rootPathOf } from "./http/base-path.ts";
import { errorBody, HttpError, notFound } from "./http/kafka-error.ts";
import { withAccountLimit } from "./http/platform-error.ts";
import { requestRegion } from "./http/request-region.ts";
import { Transfers } from "./http/transfers.ts";
import { identify, identifyWithBootstrapToken } from "./middleware/identify.ts";
import { limitFailedLogins } from "./middleware/limit-failed-logins.ts";
import { recordAs, recordRequest } from "./middleware/record-request.ts";
import { checkLocalClient, checkUrl, refuseOnReadReplica } from "./middleware/request-checks.ts";
import { responseHeaders } from "./middleware/response-headers.ts";
import type { ControllerTransport } from "./quorum/controller-transport.ts";
import { QuorumClient } from "./quorum/quorum-client.ts";
import { EARLIER_ARRIVALS, RequestState } from "./quorum/request-state.ts";
import { ROUTES } from "./route-table.ts";
import { CLUSTERS } from "./routing/cluster-path.ts";
import type { GatewayContext, GatewayVariables, Middleware } from "./routing/gateway-context.ts";
import { honoPaths, type Route } from "./routing/route.ts";
import { handlerOf } from "./routing/route-handler.ts";

interface AppOptions<E> {
  readonly waitUntil: WaitUntil;
  /** Hashes passwords. Default: Web Crypto. */
  readonly pbkdf2?: Pbkdf2 | undefined;
  readonly timers?: Timers;
  /** Receives the gateway's log, one line of JSON at a time. Default: `console.log`. */
  readonly writeLine?: (line: string) => void;
  /** The authentication settings of a deployment. Default: an access token is required. */
  readonly accessOf?: (env: E) => Access;
  /** Pass the result of `limitFailedLogins` to share the limit with routes outside this app. */
  readonly loginLimit?: Middleware;
  readonly routes?: readonly Route[];
  /**
   * Set this if the deployment holds several clusters, each with its own bindings and base path. It
   * returns the name of the cluster that the bindings belong to, if that cluster exists.
   */
  readonly clusterOf?: (env: E) => string | undefined;
  /** Returns a sentence to add to the message of an error, or null. */
  readonly adviceFor?: (error: HttpError, context: GatewayContext) => string | null;
}

const DEFAULT_ACCESS: Access = {
  isRequired: true,
  bootstrapToken: null,
  addressHeader: CLOUDFLARE_ADDRESS_HEADER,
};

export type Gateway = Hono<{ Variables: GatewayVariables }>;

/**
 * Creates the gateway. `transportOf` receives the Worker's bindings, and returns the object through
 * which the gateway calls the controllers.
 */
export function createApp<E extends object>(
  transportOf: (env: E) => ControllerTransport,
  options: AppOptions<E>,
): Gateway {
  const { routes = ROUTES, loginLimit = limitFailedLogins(), clusterOf } = options;
  // By default Hono tries RegExpRouter first, which rejects paths such as `/configs:alter`.
  const routing = { router: new TrieRouter<never>(), ...(clusterOf && { getPath: pathInCluster }) };
  const app: Gateway = new Hono<{ Variables: GatewayVariables }>(routing);
  app.use(setVariables(transportOf, options));
  app.use(recordRequest);
  app.use(responseHeaders);
  app.use(checkUrl);
  app.use(checkLocalClient);
  for (const [path, ofPath] of Map.groupBy(routes, (route) => route.path)) {
    const paths = honoPaths({ path });
    for (const route of ofPath)
      app.on(
        route.method,
        paths,
        recordAs(path),
        ...middlewareOf(route, loginLimit),
        handlerOf(route),
      );
    app.on("ALL", paths, recordAs(path), refuseMethod(allowedMethods(ofPath)));
  }
  app.notFound((context) => errorResponse(unknownPath(context), context));
  app.onError((error, context) => {
    const advice = error instanceof HttpError ? options.adviceFor?.(error, context) : null;
    if (advice) error.message += ` ${advice}`;
    return errorResponse(explained(error, context), context);
  });
  return app;
}

/**
 * The checks before a route's handler. `quorate follow` serves a read-only copy, so it refuses most
 * routes other than GET. Unless a route is public, the caller's token is read next.
 */
function middlewareOf(route: Route, loginLimit: Middleware): Middleware[] {
  const {
    method,
    worksOnReadReplica = method === "GET",
    permission,
    acceptsBootstrapToken,
  } = route;
  const chain = worksOnReadReplica ? [] : [refuseOnReadReplica(route.readReplicaAdvice)];
  if (permission !== null)
    chain.push(loginLimit, acceptsBootstrapToken ? identifyWithBootstrapToken : identify);
  return chain;
}

/**
 * The first middleware. It stores what the later steps need in Hono's context: the request's own
 * state, the client for its cluster, and the limits that all requests in this isolate share.
 */
function setVariables<E extends object>(
  transportOf: (env: E) => ControllerTransport,
  options: AppOptions<E>,
): Middleware {
  const {
    waitUntil,
    pbkdf2 = webCryptoPbkdf2,
    timers = realTimers,
    writeLine = console.log,
    accessOf = () => DEFAULT_ACCESS,
    clusterOf,
  } = options;
  const exceededLimits = newLimitCounts();
  const transfers = new Transfers(timers, exceededLimits);
  const bindings = new ClusterBindings({
    transportOf,
    accessOf,
    clusterOf,
    timers,
    writeLine,
    exceededLimits,
  });
  return (context, next) => {
    const request = new RequestState(EARLIER_ARRIVALS.get(context.req.raw) ?? timers.nowMs());
    if (clusterOf !== undefined) {
      request.basePath = basePathOf(clusterNameOf(context.req.url));
      request.region = requestRegion(context.req.raw);
    }
    const bound = bindings.of(context.env as E);
    context.set("request", request);
    context.set("transfers", transfers);
    context.set("writeLine", bound.writeLine);
    context.set("waitUntil", waitUntil);
    context.set("pbkdf2", pbkdf2);
    context.set("useCluster", (env) => setCluster(context, bindings.of(env as E)));
    setCluster(context, bound);
    return next();
  };
}

/** Removes the prefix that names a cluster, so that all clusters can use the same routes. */
function pathInCluster(request: Request): string {
  return getPath(request).slice(basePathOf(clusterNameOf(request.url)).length) || "/";
}

function setCluster(context: GatewayContext, bound: BoundCluster): void {
  context.set("metrics", bound.metrics);
  context.set("backupGauge", bound.backupGauge);
  context.set("faultObserver", bound.faultObserver);
  context.get("request").earlierRejection = bound.faultObserver.lastRejection;
  context.set("quorumClient", new QuorumClient(bound, context.get("request")));
}

function unknownPath(context: GatewayContext): HttpError {
  const base = rootPathOf(context.env) + context.get("request").basePath;
  const isInCluster = new RegExp(`${CLUSTERS}/[^/]+/`).test(context.req.path);
  let hint = isInCluster ? "" : ` Topics and brokers are under ${base}${CLUSTERS}/<cluster id>.`;
  if (context.req.path.split(CLUSTERS).length > 2)
    hint = ` It contains ${CLUSTERS} twice, so remove that from the URL that you gave the client.`;
  return notFound(
    `The API has no such path.${hint} Open ${base}/docs in a browser for the list of paths.`,
  );
}

function refuseMethod(allow: string): Middleware {
  return ({ req: { method } }) => {
    const message = `Method ${method} is not allowed. Allowed: ${allow}.`;
    throw new HttpError(405, 405, message, { Allow: allow });
  };
}

function allowedMethods(routes: readonly Route[]): string {
  return routes.flatMap(({ method }) => (method === "GET" ? ["GET", "HEAD"] : [method])).join(", ");
}

/**
 * If the error is a 503, finds out why the controllers could not be reached, and records that for
 * the request's log line. If the cause is a limit of the Cloudflare account, the client is told
 * too.
 */
function explained(error: Error, context: GatewayContext): Error {
  if (!(error instanceof HttpError) || error.status !== 503) return error;
  const request = context.get("request");
  const { lastRejection } = context.get("faultObserver");
  const cause =
    error.cause ?? (lastRejection === request.earlierRejection ? undefined : lastRejection?.cause);
  if (cause === undefined) return error;
  request.refusal = errorText(cause);
  return withAccountLimit(error, cause);
}

function errorResponse(error: Error, context: GatewayContext): Response {
  if (error instanceof HttpError) {
    return context.json(errorBody(error), error.status, error.headers);
  }
  if (error instanceof HTTPException) {
    return context.json({ error_code: error.status, message: error.message }, error.status);
  }
  const requestId = context.get("request").id;
  context.get("writeLine")(logJson({ event: "request-failed", requestId, reason: error.message }));
  return context.json({ error_code: 50002, message: "Internal error." }, 500);
}
