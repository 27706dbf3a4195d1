/**
 * Reads `@accounts` and `@noSocial` from the schema of an app. They are part of the configuration, since they decide which
 * modules a node has and whether it may listen beyond loopback. So they are read before the schema is compiled.
 */
import { Kind, parse } from 'graphql';
import { readTextFile } from '#server/import-export/text/read-text-file.ts';
import type { ModuleSwitches } from './module-settings.ts';
import { schemaFilesIn } from './schema-files.ts';

const mention = /\b(accounts|noSocial)\b/;

interface Directives {
  /** The names of those that stand at `schema` or `extend schema`. */
  readonly used: readonly string[];
  /** The names of those that the app defines itself. These have no effect. */
  readonly defined: readonly string[];
}

/** `texts`: those of the schema's files. */
export function switchesStatedIn(texts: readonly string[]): ModuleSwitches {
  const found = texts.filter((text) => mention.test(text)).map(directivesIn);
  const isStated = (name: string): boolean =>
    found.some(({ used }) => used.includes(name)) && !found.some(({ defined }) => defined.includes(name));
  return { ...(isStated('accounts') && { accounts: true }), social: !isStated('noSocial') };
}

/** The texts of a schema's files. One that cannot be read is left out here, and ends the start when the schema is compiled. */
export function schemaTextsAt(path: string | null): readonly string[] {
  return orNone(() => (path === null ? [] : schemaFilesIn(path))).flatMap((file) => orNone(() => [readTextFile(file)]));
}

function directivesIn(text: string): Directives {
  try {
    const { definitions } = parse(text, { noLocation: true });
    return {
      used: definitions
        .flatMap((each) =>
          each.kind === Kind.SCHEMA_EXTENSION || each.kind === Kind.SCHEMA_DEFINITION ? (each.directives ?? []) : [],
        )
        .map(({ name }) => name.value),
      defined: definitions.flatMap((each) => (each.kind === Kind.DIRECTIVE_DEFINITION ? each.name.value : [])),
    };
  } catch {
    // No node starts with a syntax error. The guess keeps errors about missing modules from hiding that one.
    return { used: [...text.matchAll(/@(\w+)/g)].map(([, name = '']) => name), defined: [] };
  }
}

function orNone(read: () => readonly string[]): readonly string[] {
  try {
    return read();
  } catch {
    return [];
  }
}
