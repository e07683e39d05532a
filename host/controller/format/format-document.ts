// Turns the options of `quorate format` into a format document, with the rules and messages of
// Kafka's StorageTool.

import { Refusal } from "../../../src/base/refusal.ts";
import type {
  FormatDocument,
  InitialVoter,
} from "../../../src/controller/call-data/format-document.ts";
import type { NodeConfig } from "../../../src/controller/config/properties/node-config.ts";
import { KRAFT_FEATURE } from "../../../src/state/features/features.ts";
import { resolveFormat } from "../../../src/state/features/format-levels.ts";
import { METADATA_FEATURE } from "../../../src/state/features/metadata-version.ts";
import { parseInteger } from "../../../src/state/java/java-text.ts";
import { newUuid } from "../../../workers/gateway/http/kafka-uuid.ts";
import { parseInitialControllers } from "./initial-controllers.ts";
import { parseScramArgument } from "./scram-argument.ts";

/**
 * The options of `kafka-storage.sh format` that determine the document. At most one chooses the
 * voters.
 */
export interface DocumentOptions {
  readonly clusterId: string;
  readonly standalone?: boolean;
  readonly initialControllers?: string;
  readonly noInitialControllers?: boolean;
  readonly releaseVersion?: string;
  /** Each is `name=level`. */
  readonly feature?: readonly string[];
  readonly addScram?: readonly string[];
  /**
   * For `quorate format`, which replaces `kafka-storage.sh format` in scripts: a named release gets
   * exactly Apache's features and min.insync.replicas.
   */
  readonly isStorageTool?: boolean;
}

const DYNAMIC_FLAGS = "--standalone, --initial-controllers, or --no-initial-controllers";

/** Returns a document without an access token. Throws for invalid options. */
export function newFormatDocument(config: NodeConfig, options: DocumentOptions): FormatDocument {
  const controllers = initialVoters(config, options);
  const self = controllers.find(({ id }) => id === config.nodeId);
  return {
    clusterId: options.clusterId,
    node: { id: config.nodeId, directoryId: self?.directoryId ?? newUuid() },
    controllers,
    ...levelsOf(options, config.voters.length > 0 ? 0 : 1),
    scramCredentials: (options.addScram ?? []).map(parseScramArgument),
    accessToken: null,
  };
}

function initialVoters(config: NodeConfig, options: DocumentOptions): InitialVoter[] {
  const { standalone, initialControllers, noInitialControllers } = options;
  const isStatic = config.voters.length > 0;
  if (isStatic && (standalone || initialControllers !== undefined)) {
    throw new Error(
      "You cannot specify controller.quorum.voters and format the node with --initial-controllers or --standalone. If you want to use dynamic quorum, please remove controller.quorum.voters and specify controller.quorum.bootstrap.servers instead.",
    );
  }
  if (initialControllers !== undefined) return parseInitialControllers(initialControllers);
  if (standalone) {
    const [{ host, port }] = config.advertisedListeners;
    return [{ id: config.nodeId, host, port, directoryId: newUuid() }];
  }
  if (isStatic || noInitialControllers) return [];
  throw new Error(
    `Because controller.quorum.voters is not set on this controller, you must specify one of the following: ${DYNAMIC_FLAGS}.`,
  );
}

function levelsOf(
  { releaseVersion: release, feature = [], isStorageTool = false }: DocumentOptions,
  kraftVersion: number,
): Pick<FormatDocument, "metadataVersion" | "features" | "hasApacheDefaults"> {
  const features = Object.fromEntries(feature.map(parseFeature));
  if (release !== undefined && METADATA_FEATURE in features) {
    throw new Error(
      `Use --release-version instead of --feature ${METADATA_FEATURE}=X to avoid ambiguity.`,
    );
  }
  const kraftLevel = features[KRAFT_FEATURE];
  if (kraftLevel === 1 - kraftVersion) {
    const condition = kraftLevel === 0 ? "if" : "unless";
    throw new Error(
      `Cannot set ${KRAFT_FEATURE} to ${kraftLevel} ${condition} controller.quorum.voters is empty and one of the flags ${DYNAMIC_FLAGS} is used.`,
    );
  }
  const hasApacheDefaults = isStorageTool && (release ?? features[METADATA_FEATURE]) !== undefined;
  const request = { release: release ?? null, features, kraftVersion, hasApacheDefaults };
  const levels = resolveFormat(request);
  if (levels instanceof Refusal) throw new Error(String(levels.message));
  return {
    metadataVersion: levels.metadataVersion,
    features: levels.features,
    ...(hasApacheDefaults && { hasApacheDefaults }),
  };
}

function parseFeature(text: string): [name: string, level: number] {
  const [, name, digits = ""] = /^([^=]*)=(.*)$/s.exec(text) ?? [];
  const level = parseInteger(digits.trim(), "SHORT");
  if (name !== undefined && level !== null) return [name.trim(), Number(level)];
  const reason =
    name === undefined ? "equals sign not found" : `unable to parse ${digits.trim()} as a short`;
  throw new Error(`Can't parse feature=level string ${text}: ${reason}.`);
}
