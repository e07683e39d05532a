/**
 * The messages about configs and features, as Apache Kafka defines them:
 * https://kafka.apache.org/protocol
 */

import {
  array,
  bool,
  float64,
  int8,
  int16,
  int32,
  lateArray,
  schema,
  string,
} from "../schema/schema.ts";

/** AlterClientQuotas (API key 49). */
export const alterClientQuotasRequest = schema("AlterClientQuotasRequest", "0-1", "1+", {
  entries: array("0+", {
    entity: array("0+", {
      entityType: string("0+"),
      entityName: string("0+", { nullable: "0+" }),
    }),
    ops: array("0+", {
      key: string("0+"),
      value: float64("0+"),
      remove: bool("0+"),
    }),
  }),
  validateOnly: bool("0+"),
});

export const alterClientQuotasResponse = schema("AlterClientQuotasResponse", "0-1", "1+", {
  throttleTimeMs: int32("0+"),
  entries: array("0+", {
    errorCode: int16("0+"),
    errorMessage: string("0+", { nullable: "0+" }),
    entity: array("0+", {
      entityType: string("0+"),
      entityName: string("0+", { nullable: "0+" }),
    }),
  }),
});

/** AlterConfigs (API key 33). */
export const alterConfigsRequest = schema("AlterConfigsRequest", "0-2", "2+", {
  resources: array("0+", {
    resourceType: int8("0+"),
    resourceName: string("0+"),
    configs: array("0+", {
      name: string("0+"),
      value: string("0+", { nullable: "0+" }),
    }),
  }),
  validateOnly: bool("0+"),
});

export const alterConfigsResponse = schema("AlterConfigsResponse", "0-2", "2+", {
  throttleTimeMs: int32("0+"),
  responses: array("0+", {
    errorCode: int16("0+"),
    errorMessage: string("0+", { nullable: "0+" }),
    resourceType: int8("0+"),
    resourceName: string("0+"),
  }),
});

/** DescribeConfigs (API key 32). */
export const describeConfigsRequest = schema("DescribeConfigsRequest", "1-4", "4+", {
  resources: array("0+", {
    resourceType: int8("0+"),
    resourceName: string("0+"),
    configurationKeys: array("0+", "string", { nullable: "0+" }),
  }),
  includeSynonyms: bool("1+"),
  includeDocumentation: bool("3+"),
});

export const describeConfigsResponse = schema("DescribeConfigsResponse", "1-4", "4+", {
  throttleTimeMs: int32("0+"),
  results: array("0+", {
    errorCode: int16("0+"),
    errorMessage: string("0+", { nullable: "0+" }),
    resourceType: int8("0+"),
    resourceName: string("0+"),
    configs: array("0+", {
      name: string("0+"),
      value: string("0+", { nullable: "0+" }),
      readOnly: bool("0+"),
      configSource: int8("1+", { default: -1, ignorable: true }),
      isSensitive: bool("0+"),
      synonyms: array(
        "1+",
        {
          name: string("1+"),
          value: string("1+", { nullable: "0+" }),
          source: int8("1+"),
        },
        { ignorable: true },
      ),
      configType: int8("3+", { ignorable: true }),
      documentation: string("3+", { nullable: "0+", ignorable: true }),
    }),
  }),
});

/** IncrementalAlterConfigs (API key 44). */
export const incrementalAlterConfigsRequest = schema(
  "IncrementalAlterConfigsRequest",
  "0-1",
  "1+",
  {
    resources: array("0+", {
      resourceType: int8("0+"),
      resourceName: string("0+"),
      configs: lateArray("0+", {
        name: string("0+"),
        configOperation: int8("0+"),
        value: string("0+", { nullable: "0+" }),
      }),
    }),
    validateOnly: bool("0+"),
  },
);

export const incrementalAlterConfigsResponse = schema(
  "IncrementalAlterConfigsResponse",
  "0-1",
  "1+",
  {
    throttleTimeMs: int32("0+"),
    responses: array("0+", {
      errorCode: int16("0+"),
      errorMessage: string("0+", { nullable: "0+" }),
      resourceType: int8("0+"),
      resourceName: string("0+"),
    }),
  },
);

/** UpdateFeatures (API key 57). */
export const updateFeaturesRequest = schema("UpdateFeaturesRequest", "0-2", "0+", {
  timeoutMs: int32("0+", { default: 60000 }),
  featureUpdates: array("0+", {
    feature: string("0+"),
    maxVersionLevel: int16("0+"),
    allowDowngrade: bool("0"),
    upgradeType: int8("1+", { default: 1 }),
  }),
  validateOnly: bool("1+"),
});

export const updateFeaturesResponse = schema("UpdateFeaturesResponse", "0-2", "0+", {
  throttleTimeMs: int32("0+"),
  errorCode: int16("0+"),
  errorMessage: string("0+", { nullable: "0+" }),
  results: array(
    "0-1",
    {
      feature: string("0+"),
      errorCode: int16("0+"),
      errorMessage: string("0+", { nullable: "0+" }),
    },
    { ignorable: true },
  ),
});
