import { hash } from 'node:crypto';
import type { AppDigests } from '#server/cluster/node-service.ts';
import type { OwnSchema } from '#server/config/config.ts';
import type { FunctionsCode } from '#server/functions/messages.ts';

/**
 * What nodes compare to find out whether they run the same app. It depends neither on the folder, nor on line ends, nor on the built-in types of
 * a release. `definitions`: those of the app's schema.
 */
export function appDigestsOf(own: OwnSchema, definitions: readonly string[], code?: FunctionsCode): AppDigests {
  const texts = code && Object.values(code.texts).map((text) => text.replaceAll('\r\n', '\n'));
  // Nodes of every release must get the same digest, so the switches have the form of their variables.
  const switches = { ...(!own.social && { INSTAFACE_SOCIAL: '0' }), ...(own.accounts && { INSTAFACE_ACCOUNTS: '1' }) };
  return {
    schema: hash('sha256', JSON.stringify([definitions.toSorted(), switches])),
    functions: texts === undefined ? null : hash('sha256', JSON.stringify(texts)),
  };
}
