/** The HTTP API: what every request passes through, in order, and the routes. */

import { Context, Hono } from "hono";
import { HTTPException } from "hono/http-exception";
import { TrieRouter } from "hono/router/trie-router";
import { getPath } from "hono/utils/url";
import { logJson } from "../../src/base/log-json.ts";
import { parseToken } from "../../src/controller/api/access-token-text.ts";
import { READ_ONLY } from "../../src/controller/api/follower.ts";
import { newLimitCounts } from "../../src/limits/limit-counts.ts";
import { type Access, CLOUDFLARE_ADDRESS_HEADER, requireLocalClient } from "./auth/access.ts";
import { bearerText } from "./auth/bearer.ts";
import { bootstrapTokenError, isBootstrapToken } from "./auth/bootstrap.ts";
import { FailedAuthenticationLimit } from "./auth/failed-authentication-limit.ts";
import { clientAddress, hostOrLoopback, requestIdentity } from "./auth/request-identity.ts";
import { type BoundCluster, ClusterBindings } from "./cluster-bindings.ts";
import { basePathOf, clusterNameOf } from "./http/base-path.ts";
import { AUTHENTICATED_HEADER, CLIENT_ADDRESS_HEADER } from "./http/front-headers.ts";
import { badRequest, errorBody, HttpError, notFound } from "./http/kafka-error.ts";
import { checkUrl } from "./http/sizes.ts";
import { realTimers, type Timers } from "./http/timers.ts";
import { Transfers } from "./http/transfers.ts";
import type { ControllerDirectory } from "./quorum/controller-directory.ts";
import { clientIdempotency, clientIdempotencyKey, IDEMPOTENCY_KEY } from "./quorum/idempotency.ts";
import { DEFAULT_CALL_LIMITS, type LeaderCallLimits } from "./quorum/leader-client.ts";
import { QuorumClient } from "./quorum/quorum-client.ts";
import { requestLogLine } from "./quorum/request-log-line.ts";
import { RequestState } from "./quorum/request-state.ts";
import { setCommonHeaders } from "./quorum/response-headers.ts";
import { ResponsePace } from "./quorum/response-pace.ts";
import { ROUTES } from "./route-table.ts";
import { withPermission } from "./routing/denial.ts";
import { IF_MATCH, IF_NONE_MATCH } from "./routing/etags.ts";
import {
  type GatewayContext,
  type GatewayVariables,
  limitedResponse,
  needsLimit,
} from "./routing/gateway-context.ts";
import { type Body, readBody } from "./routing/input.ts";
import { consistencyOf } from "./routing/parameters.ts";
import { parseUrl } from "./routing/parse-url.ts";
import type { PublicFile } from "./routing/public-file.ts";
import { honoPaths, isClusterScoped, type Route } from "./routing/route.ts";
import { Call } from "./routing/route-context.ts";

interface AppOptions<E> {
  readonly timers?: Timers;
  readonly leaderLimits?: LeaderCallLimits;
  /** Takes one JSON line for each request. */
  readonly writeLine?: (line: string) => void;
  /** The authentication settings of a deployment. Default: an access token is required. */
  readonly accessOf?: (env: E) => Access;
  /** Shared with the other entry points of the deployment. */
  readonly failedAuthentications?: FailedAuthenticationLimit;
  readonly routes?: readonly Route[];
  /** Set where each cluster has bindings of its own, and a base path. Returns its name, if it exists. */
  readonly clusterOf?: (env: E) => string | undefined;
}

const DEFAULT_ACCESS: Access = {
  isRequired: true,
  bootstrapToken: null,
  sharedLimit: null,
  addressHeader: CLOUDFLARE_ADDRESS_HEADER,
};

type Gateway = Hono<{ Variables: GatewayVariables }>;
/** Sends a file outside of the routes, with its own headers and within the limits on slow clients. */
type SendFile = (
  file: PublicFile,
  request: Request,
  platform: { env: object; executionCtx: ExecutionContext },
) => Response | Promise<Response>;
type Serve = (context: GatewayContext) => Response | Promise<Response>;

/** Creates the gateway. `directoryOf` returns the controllers that the bindings of the Worker make reachable. */
export function createApp<E extends object>(
  directoryOf: (env: E) => ControllerDirectory,
  options: AppOptions<E> = {},
): Gateway & { readonly sendFile: SendFile } {
  const {
    timers = realTimers,
    leaderLimits = DEFAULT_CALL_LIMITS,
    writeLine = console.log,
  } = options;
  const {
    accessOf = () => DEFAULT_ACCESS,
    failedAuthentications = new FailedAuthenticationLimit(),
  } = options;
  const { routes = ROUTES, clusterOf } = options;
  const exceededLimits = newLimitCounts();
  const transfers = new Transfers(exceededLimits);
  const pace = new ResponsePace(timers, exceededLimits);
  const shared = {
    directoryOf,
    accessOf,
    clusterOf,
    timers,
    leaderLimits,
    writeLine,
    exceededLimits,
  };
  const bindings = new ClusterBindings(shared);
  // Hono's default first tries RegExpRouter, which refuses paths such as `/configs:alter`.
  const routing = { router: new TrieRouter<never>(), ...(clusterOf && { getPath: pathInCluster }) };
  const app: Gateway = new Hono<{ Variables: GatewayVariables }>(routing);

  /**
   * Wraps a handler: sets the request's variables, turns errors into responses, adds the common headers, records metrics and
   * logs the request under `path`, the pattern of its route.
   */
  function wrapHandler(path: string, handler: Serve, isFile = false) {
    return async function frame(context: GatewayContext): Promise<Response> {
      const startMs = timers.nowMs();
      const bound = bindings.of(context.env as E);
      const { access, metrics, writeLine } = bound;
      const request = new RequestState();
      if (clusterOf !== undefined) request.basePath = basePathOf(clusterNameOf(context.req.url));
      context.set("request", request);
      context.set("transfers", transfers);
      context.set("useCluster", (env) => setCluster(context, bindings.of(env as E)));
      setCluster(context, bound);
      let route = "";
      let response: Response;
      let isRefused = false;
      try {
        checkUrl(context.req.raw);
        if (!access.isRequired) requireLocalClient(context.req.raw);
        route = path;
        response = await paced(pace, context, handler);
        if (needsLimit(context, response)) response = await limitedResponse(context, response);
      } catch (error) {
        response = errorResponse(context, error, writeLine);
        isRefused = true;
      }
      if (response.status === 401) await recordFailure(context, access, failedAuthentications);
      // A file has headers of its own, for example for caching; its refusal has those of the API.
      if (!isFile || isRefused) setCommonHeaders(response.headers, request);
      reportAuthentication(context, response);
      const elapsedMs = timers.nowMs() - startMs;
      const { method } = context.req;
      const { status } = response;
      metrics.record({ method, route, status, elapsedMs });
      writeLine(requestLogLine({ method, route, status, elapsedMs }, request));
      return response;
    };
  }

  addRoutes(app, routes, wrapHandler, failedAuthentications);
  const refusePath: Serve = (context) => errorResponse(context, notFound("HTTP 404 Not Found"));
  app.notFound(wrapHandler("", refusePath));
  app.onError((error, context) => errorResponse(context, error, writeLine));
  const sendFile: SendFile = (file, request, platform) => {
    const send: Serve = (context) => file.respond(context);
    return wrapHandler("/", send, true)(new Context(request, platform));
  };
  return Object.assign(app, { sendFile });
}

/** Only a route that needs a token has an identity, and only the reply of a controller has an offset. */
function reportAuthentication(context: GatewayContext, { ok, headers }: Response): void {
  const { identity, asOf } = context.get("request");
  if (ok && identity !== null && asOf !== null && context.req.header(CLIENT_ADDRESS_HEADER))
    headers.set(AUTHENTICATED_HEADER, "true");
}

function recordFailure(
  context: GatewayContext,
  access: Access,
  limit: FailedAuthenticationLimit,
): Promise<void> {
  const address = clientAddress(context.req.raw.headers, access);
  const nowMs = context.get("quorumClient").timers.nowMs();
  return limit.recordFailure(address, nowMs, access.sharedLimit, access.clusterName);
}

function pathInCluster(request: Request): string {
  return getPath(request).slice(basePathOf(clusterNameOf(request.url)).length) || "/";
}

function setCluster(context: GatewayContext, bound: BoundCluster): void {
  context.set("metrics", bound.metrics);
  context.set("faultObserver", bound.faultObserver);
  context.set("quorumClient", new QuorumClient(bound, context.get("request")));
}

/** Runs a handler, and counts the time that it takes to present its last result. The response to a change is never delayed. */
async function paced(pace: ResponsePace, context: GatewayContext, handler: Serve) {
  const { method } = context.req;
  if (method !== "GET" && method !== "HEAD") return handler(context);
  const request = context.get("request");
  request.pace = pace;
  try {
    return await handler(context);
  } finally {
    // A stream reads further results later, and cannot be refused any more.
    request.pace = null;
    const { client, presented } = request;
    if (presented !== null) pace.onResponse(client, presented.result, presented.startMs);
  }
}

function addRoutes(
  app: Gateway,
  table: readonly Route[],
  wrap: (path: string, handler: Serve) => Serve,
  failedAuthentications: FailedAuthenticationLimit,
): void {
  for (const [path, routes] of Map.groupBy(table, (route) => route.path)) {
    for (const route of routes) {
      const serveRoute: Serve = (context) =>
        serve(route, context, failedAuthentications).catch((error: unknown) => {
          throw withPermission(error, route);
        });
      app.on(route.method, honoPaths(route), wrap(path, serveRoute));
    }
    const allow = allowedMethods(routes);
    const refuseMethod: Serve = ({ req: { method } }) => {
      const message = `Method ${method} is not allowed. Allowed: ${allow}.`;
      throw new HttpError(405, 405, message, { Allow: allow });
    };
    app.on("ALL", honoPaths({ path }), wrap(path, refuseMethod));
  }
}

/** Sets the identity that is sent to the controllers; throws 401 or 429. */
async function admitRequest(
  route: Route,
  context: GatewayContext,
  failedAuthentications: FailedAuthenticationLimit,
): Promise<void> {
  const quorumClient = context.get("quorumClient");
  const { headers } = context.req.raw;
  const address = clientAddress(headers, quorumClient.access);
  failedAuthentications.check(
    address,
    quorumClient.timers.nowMs(),
    quorumClient.access.clusterName,
  );
  const host = hostOrLoopback(address);
  if (route.createsCluster === true && quorumClient.access.isRequired) {
    return authenticateBootstrap(context, host);
  }
  return setIdentity(context, host);
}

async function setIdentity(context: GatewayContext, host: string): Promise<void> {
  const request = context.get("request");
  const source = { requestId: request.id, host };
  request.identity = await requestIdentity(
    context.req.raw.headers,
    source,
    context.get("quorumClient").access,
  );
}

/**
 * Authenticates the creation of the cluster by the bootstrap token. An access token is passed on: on an existing cluster its
 * caller learns of the conflict.
 */
async function authenticateBootstrap(context: GatewayContext, host: string): Promise<void> {
  const quorumClient = context.get("quorumClient");
  const text = bearerText(context.req.raw.headers);
  if (text === null) throw bootstrapTokenError(quorumClient.access);
  if (await isBootstrapToken(text, quorumClient.access)) {
    context.get("request").hasBootstrapToken = true;
    return;
  }
  if (parseToken(text) === null) throw bootstrapTokenError(quorumClient.access);
  await setIdentity(context, host);
}

/** Checks a request, the cheapest checks first, and runs the route's handler. */
async function serve(
  route: Route,
  context: GatewayContext,
  failedAuthentications: FailedAuthenticationLimit,
): Promise<Response> {
  if (context.get("quorumClient").access.isFollower === true) requireFollowerRoute(route);
  if (route.permission !== null) await admitRequest(route, context, failedAuthentications);
  if (route.worksWithoutLeader === true) await context.get("quorumClient").learnClusterId();
  const clusterId = isClusterScoped(route)
    ? await context.get("quorumClient").requireCluster(context.req.param("cluster_id") ?? "")
    : "";
  const { params, query } = parseUrl(route, context);
  checkConditionalHeaders(route, context);
  const key = route.takesIdempotencyKey ? clientIdempotencyKey(context.req.raw.headers) : null;
  if (route.authorizeFirst !== undefined)
    await route.authorizeFirst(context.get("quorumClient"), params);
  const { body: schema } = route;
  const body = schema === null ? NO_BODY : await readBody(context, schema, route);
  if (key !== null) await setIdempotency(route, context, { key, body });
  context.get("request").consistency = consistencyOf(query as Parameters<typeof consistencyOf>[0]);
  return route.handle(
    new Call(context, { clusterId, params, query, body: body.checked }) as Call<
      never,
      never,
      never
    >,
  );
}

/** Throws 405 for a change, and 501 for a read that needs the voters themselves. */
function requireFollowerRoute({ method, worksOnFollower = method === "GET" }: Route): void {
  if (worksOnFollower) return;
  if (method !== "GET") throw new HttpError(405, 405, READ_ONLY, { Allow: "GET, HEAD" });
  const message =
    "This operation needs Quorate's own voters. `quorate follow` has only a copy of the log.";
  throw new HttpError(501, 501, message);
}

const NO_BODY: Body = { sent: null, checked: null };

/** Throws 400 for a conditional header or an idempotency key that the route does not support. */
function checkConditionalHeaders(route: Route, { req }: GatewayContext): void {
  const { method, headers = {}, noIdempotencyReason } = route;
  // An ignored If-Match would make the change without its precondition.
  if (method !== "GET" && !(IF_MATCH in headers) && req.header(IF_MATCH) !== undefined) {
    throw badRequest(`${IF_MATCH} is not supported by this operation.`);
  }
  if (method !== "GET" && req.header(IF_NONE_MATCH) !== undefined) {
    throw badRequest(`${IF_NONE_MATCH} is supported by GET only.`);
  }
  if (noIdempotencyReason !== undefined && req.header(IDEMPOTENCY_KEY) !== undefined) {
    throw badRequest(
      `${IDEMPOTENCY_KEY} is not supported by this operation: ${noIdempotencyReason}`,
    );
  }
}

async function setIdempotency(
  { secretFields = [] }: Route,
  context: GatewayContext,
  { key, body }: { readonly key: string; readonly body: Body },
): Promise<void> {
  const { method, url } = context.req;
  const request = context.get("request");
  request.idempotency = await clientIdempotency(key, {
    method,
    url,
    body: body.sent,
    secretFields,
  });
}

function allowedMethods(routes: readonly Route[]): string {
  return routes.flatMap(({ method }) => (method === "GET" ? ["GET", "HEAD"] : [method])).join(", ");
}

function errorResponse(
  context: GatewayContext,
  error: unknown,
  writeLine: (line: string) => void = () => {},
): Response {
  if (!(error instanceof Error)) throw error;
  if (error instanceof HttpError) {
    return context.json(errorBody(error), error.status, error.headers);
  }
  if (error instanceof HTTPException) {
    return context.json({ error_code: error.status, message: error.message }, error.status);
  }
  const requestId = context.get("request").id;
  writeLine(logJson({ event: "request-failed", requestId, reason: error.message }));
  return context.json({ error_code: 50002, message: "Internal error." }, 500);
}
