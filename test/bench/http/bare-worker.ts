/**
 * The reference for the gateway: a minimal Worker with Hono that calls a Durable Object before it
 * responds. It reads, checks and logs nothing.
 */

import { DurableObject } from "cloudflare:workers";
import { Hono } from "hono";

interface BareEnv {
  readonly OBJECT: DurableObjectNamespace<ConstantObject>;
}

const encoder = new TextEncoder();
const constants = new Map<string, object>();

/** A JSON object of `bytes` bytes, with items similar to those of a topic. */
function constantOf(path: string): object {
  const found = constants.get(path);
  if (found !== undefined) return found;
  const bytes = Number(path.slice(1));
  const data: object[] = [];
  const sizeOf = (value: object) => encoder.encode(JSON.stringify(value)).length;
  const item = { kind: "Item", metadata: { self: "x".repeat(100) }, related: "y".repeat(200) };
  while (sizeOf({ pad: "", data: [...data, item] }) <= bytes) data.push(item);
  const constant = { pad: "z".repeat(bytes - sizeOf({ pad: "", data })), data };
  constants.set(path, constant);
  return constant;
}

/** Returns a constant. */
export class ConstantObject extends DurableObject<BareEnv> {
  readAsObject(path: string): object {
    return constantOf(path);
  }

  readAsText(path: string): string {
    return texts.get(path) ?? remember(path);
  }
}

const texts = new Map<string, string>();

function remember(path: string): string {
  const text = JSON.stringify(constantOf(path));
  texts.set(path, text);
  return text;
}

const app = new Hono<{ Bindings: BareEnv }>();

/** The usual way: the object returns a value, and the Worker serializes it. */
app.get("/object/:bytes", async (context) => {
  const stub = context.env.OBJECT.getByName("constant");
  return context.json(await stub.readAsObject(`/${context.req.param("bytes")}`));
});

/** The object returns the serialized text. */
app.get("/text/:bytes", async (context) => {
  const stub = context.env.OBJECT.getByName("constant");
  const text = await stub.readAsText(`/${context.req.param("bytes")}`);
  return context.body(text, 200, { "Content-Type": "application/json" });
});

/** Without Hono and without an object: the upper limit of the load generator. */
export default {
  fetch(request: Request, env: BareEnv): Response | Promise<Response> {
    const start = request.url.indexOf("/constant/");
    if (start < 0) return app.fetch(request, env);
    return new Response(remember(request.url.slice(start + "/constant".length)));
  },
};
