/**
 * Reads `@accounts` and `@noSocial` from the schema of an app. They are part of the configuration, since they decide which
 * modules a node has and whether it may listen beyond loopback. So they are read before the schema is compiled.
 */
import { Kind, parse } from 'graphql';
import { readTextFile } from '#server/import-export/text/read-text-file.ts';
import type { ModuleSwitches } from './module-settings.ts';
import { orNone, schemaFilesIn } from './schema-files.ts';

const mention = /\b(accounts|noSocial)\b/;

/** `texts`: those of the schema's files. */
export function switchesStatedIn(texts: readonly string[]): ModuleSwitches {
  const stated = new Set(texts.filter((text) => mention.test(text)).flatMap(directivesIn));
  return { ...(stated.has('accounts') && { accounts: true }), social: !stated.has('noSocial') };
}

/** The texts of a schema's files. One that cannot be read is left out here, and ends the start when the schema is compiled. */
export function schemaTextsAt(path: string | null): readonly string[] {
  return orNone(() => (path === null ? [] : schemaFilesIn(path))).flatMap((file) => orNone(() => [readTextFile(file)]));
}

/** The names of the directives that stand at `schema` or `extend schema`. */
function directivesIn(text: string): readonly string[] {
  try {
    return parse(text, { noLocation: true })
      .definitions.filter((each) => each.kind === Kind.SCHEMA_EXTENSION || each.kind === Kind.SCHEMA_DEFINITION)
      .flatMap(({ directives = [] }) => directives.map(({ name }) => name.value));
  } catch {
    // No node starts with a syntax error. The guess keeps errors about missing modules from hiding that one.
    return [...text.matchAll(/@(\w+)/g)].map(([, name = '']) => name);
  }
}
