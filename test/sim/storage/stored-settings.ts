/** All settings in a state, read through the metadata view. */

import { withoutPauses } from "../../../src/base/steps.ts";
import { ConfigResource, type MetadataView } from "../../../src/state/model/metadata-view.ts";
import {
  aclKey,
  configKey,
  credentialKey,
  credentialValue,
  featureKey,
  PRESENT,
  quotaKey,
  type SettingChange,
  tokenKey,
} from "../world/setting.ts";

export function* settingsOf(view: MetadataView): Iterable<SettingChange> {
  for (const type of Object.values(ConfigResource)) {
    const configs = [...withoutPauses(view.configsOfType(type))];
    for (const { resourceName, name, value } of configs) {
      yield { key: configKey(type, resourceName, name), value };
    }
  }
  for (const quota of withoutPauses(view.clientQuotas())) {
    yield { key: quotaKey(quota.entity, quota.key), value: String(quota.value) };
  }
  for (const { name, mechanism, iterations, salt } of view.scramCredentials()) {
    yield { key: credentialKey(name, mechanism), value: credentialValue(iterations, salt) };
  }
  for (const token of withoutPauses(view.delegationTokens())) {
    yield { key: tokenKey(token.tokenId), value: String(token.expirationTimestampMs) };
  }
  for (const acl of view.acls()) yield { key: aclKey(acl), value: PRESENT };
  for (const [name, level] of view.features()) {
    yield { key: featureKey(name), value: String(level) };
  }
}
