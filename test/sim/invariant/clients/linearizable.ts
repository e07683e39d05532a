/** The clients' operations on topics are linearizable. */

import { checkTopicHistory } from "../../linear/topic-model.ts";
import { type FinalWorld, type Invariant, InvariantBroken } from "../../world/observation.ts";

export class Linearizable implements Invariant {
  readonly name = "linearizable";

  onEnd({ operations }: FinalWorld): void {
    const { verdict, explanation } = checkTopicHistory(operations);
    if (verdict === "linearizable") return;
    throw new InvariantBroken(this.name, `${verdict}\n${explanation ?? ""}`);
  }
}
