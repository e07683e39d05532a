/**
 * Limits the size of the registration of a broker or a controller, which Kafka does not. Each later change of a broker, such as
 * its fencing, rewrites the whole registration on all voters.
 */

const MAX_ENTRIES = 64;
const MAX_CHARACTERS = 8192;

export const REGISTRATION_TOO_LARGE = `A registration can have ${MAX_ENTRIES} listeners, ${MAX_ENTRIES} features, and ${MAX_CHARACTERS} characters in all.`;

interface Registration {
  readonly listeners: readonly { readonly name: string; readonly host: string }[];
  readonly features: readonly { readonly name: string }[];
  readonly rack?: string | null;
}

export function isRegistrationTooLarge({ listeners, features, rack }: Registration): boolean {
  if (listeners.length > MAX_ENTRIES || features.length > MAX_ENTRIES) return true;
  const texts = [
    rack ?? "",
    ...listeners.flatMap(({ name, host }) => [name, host]),
    ...features.map(({ name }) => name),
  ];
  return texts.reduce((sum, { length }) => sum + length, 0) > MAX_CHARACTERS;
}
