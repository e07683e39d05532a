/**
 * The row of a topic by name. Both this row and the first page contain all fields of the topic, so
 * that either lookup takes one read.
 */

import { int32, schema, string, uuid } from "../../../protocol/schema/schema.ts";
import type { TopicState } from "../../model/metadata-view.ts";
import { rowFormat } from "./row-format.ts";

const topicRowSchema = schema("TopicRow", "0", "0+", {
  topicId: uuid("0+"),
  name: string("0+"),
  partitionCount: int32("0+"),
});

export const topicRow = rowFormat(
  topicRowSchema,
  (topic: TopicState) => topic,
  (body): TopicState => body,
);
