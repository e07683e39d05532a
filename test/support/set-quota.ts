/** One change over Kafka's protocol, which also writes one line of the log. */

import { expect } from "vitest";
import { KafkaClient } from "../../host/local/demo/kafka-client.ts";

/** Repeats the change on new connections until the controller at `port` has committed it. */
export async function setQuotaAt(port: number, user: string): Promise<void> {
  const entity = [{ entityType: "user", entityName: user }];
  const ops = [{ key: "producer_byte_rate", value: 1000, remove: false }];
  const send = async () => {
    const kafka = await KafkaClient.open(port);
    return await kafka
      .call("alterClientQuotas", { entries: [{ entity, ops }] })
      .finally(() => kafka.close());
  };
  await expect.poll(send).toMatchObject({ entries: [{ errorCode: 0 }] });
}
