// Sends a Kafka request directly to the brokers, for facts that the controller does not know, such
// as replica sizes and log end offsets. We connect to the listeners in their registrations.

import { EventEmitter } from "node:events";
import type { KafkaBroker } from "../../client/quorate-client.ts";
import { brokerList } from "../../client/sentences/words.ts";
import { addressText } from "../../host/controller/controller-file.ts";
import { readSecurity } from "../../host/controller/follow/command-config.ts";
import { type Security, setUp } from "../../host/network/dialer/dialer.ts";
import { call, readResponse } from "../../host/network/dialer/handshake.ts";
import { ByteReader } from "../../src/base/byte-reader.ts";
import type { Api } from "../../src/protocol/apis.ts";
import { withLengthPrefix } from "../../src/protocol/frame-splitter.ts";
import { encodeRequestOf, readResponseOf } from "../../src/protocol/request-frame.ts";
import type { Decoded, Fields, Init } from "../../src/protocol/schema/schema.ts";

const TIMEOUT_MS = 30_000;
const MAX_RESPONSE_BYTES = 100 * 2 ** 20;
const MAX_FAILURES = 10;

interface Question<Q extends Fields, A extends Fields, Answer> {
  /** What is asked for, such as "the sizes". It follows "Cannot read" in messages. */
  readonly subject: string;
  readonly api: Api<Q, A>;
  requestFor(brokerId: number): Init<Q>;
  /** Extracts the answer, or throws with the reason why there is none. */
  answerOf(response: Decoded<A>): Answer;
}

/**
 * Asks every unfenced broker, or only the unfenced brokers in `ids`. Returns the `answers` by
 * broker ID, and in `gaps` sentences that explain missing answers. Rejects if the `commandConfig`
 * file cannot be read.
 */
export async function askBrokers<Q extends Fields, A extends Fields, Answer>(
  brokers: readonly KafkaBroker[],
  question: Question<Q, A, Answer>,
  commandConfig: string | undefined,
  ids?: ReadonlySet<number>,
): Promise<{ answers: ReadonlyMap<number, Answer>; gaps: string[] }> {
  const security = await readSecurity(commandConfig, () => undefined);
  const running = brokers.filter(({ is_fenced }) => !is_fenced);
  const kafkaBrokers = running.filter((broker) => !servesOnlyHttp(broker));
  const owners = Map.groupBy(
    kafkaBrokers.flatMap(({ listeners }) => [...new Set(listeners.map(addressText))]),
    (address) => address,
  );
  const protocol = `${security.login === null ? "" : "SASL_"}${security.tls === null ? "PLAINTEXT" : "SSL"}`;
  const answers = new Map<number, Answer>();
  const failures = new Map<number, string>();
  const ask = async (broker: KafkaBroker): Promise<void> => {
    const reasons: string[] = [];
    for (const listener of broker.listeners.filter((one) => one.security_protocol === protocol)) {
      try {
        // Responses contain no broker ID, so at a shared address we cannot tell who answered.
        if (owners.get(addressText(listener))?.length !== 1)
          throw new Error("other brokers have the same address");
        answers.set(broker.broker_id, await askListener(listener, broker, security, question));
        return;
      } catch (error) {
        reasons.push(`${addressText(listener)}: ${(error as Error).message}`);
      }
    }
    failures.set(
      broker.broker_id,
      reasons.join("; ") || `no listener has the protocol ${protocol}`,
    );
  };
  const isAsked = ({ broker_id }: KafkaBroker) => ids?.has(broker_id) ?? true;
  await Promise.all(kafkaBrokers.filter(isAsked).map(ask));
  security.tls?.close();
  const httpIds = running
    .filter((one) => servesOnlyHttp(one) && isAsked(one))
    .map(({ broker_id }) => broker_id);
  return { answers, gaps: gapsOf(question.subject, failures, httpIds) };
}

/** A registration does not say whether a listener speaks Kafka or HTTP, so we go by its name. */
function servesOnlyHttp({ listeners }: KafkaBroker): boolean {
  return listeners.every(({ name }) => /^https?$/i.test(name));
}

function gapsOf(
  subject: string,
  failures: ReadonlyMap<number, string>,
  httpIds: readonly number[],
): string[] {
  const byReason = Map.groupBy(
    [...failures.keys()].sort((a, b) => a - b),
    (id) => failures.get(id),
  );
  const gaps = [...byReason]
    .slice(0, MAX_FAILURES)
    .map(([reason, failed]) => `Cannot read ${subject} of ${brokerList(failed)} (${reason}).`);
  if (gaps.length > 0) gaps.push("--command-config sets the protocol and the credentials.");
  if (httpIds.length > 0)
    gaps.push(`Cannot read ${subject} of ${brokerList(httpIds)} (HTTP listeners report none).`);
  return gaps;
}

async function askListener<Q extends Fields, A extends Fields, Answer>(
  address: { readonly host: string; readonly port: number },
  { broker_id: brokerId, cluster_id: clusterId }: KafkaBroker,
  security: Security,
  { api, requestFor, answerOf }: Question<Q, A, Answer>,
): Promise<Answer> {
  const [socket, result] = await setUp(new EventEmitter(), address, security);
  const expire = () => socket.destroy(new Error(`no response in ${TIMEOUT_MS} ms`));
  const timer = setTimeout(expire, TIMEOUT_MS);
  try {
    if (result.kind === "failed")
      throw new Error(result.detail.replaceAll("this controller", "this client"));
    const offered = result.apiKeys.find(({ apiKey }) => apiKey === api.key)?.maxVersion ?? 0;
    const { minVersion, maxVersion } = api.response;
    if (offered < minVersion) throw new Error(`it lacks ${api.name} version ${minVersion}`);
    // An advertised address such as localhost:9092 can lead to another broker from here.
    const described = await call(socket, "describeCluster", 0, {}, MAX_RESPONSE_BYTES);
    if (described.clusterId !== clusterId) throw new Error("it belongs to another cluster");
    const version = Math.min(offered, maxVersion);
    const request = { version, correlationId: 0, clientId: "quorate", body: requestFor(brokerId) };
    socket.write(withLengthPrefix(encodeRequestOf(api, request)));
    // Unlike `call`, this does not limit the number of partitions in the response.
    const reader = new ByteReader(await readResponse(socket, MAX_RESPONSE_BYTES));
    return answerOf(readResponseOf(api, version, reader).body);
  } finally {
    clearTimeout(timer);
    socket.destroy();
  }
}
