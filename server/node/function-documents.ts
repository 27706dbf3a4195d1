/**
 * Finds the GraphQL documents in the source of an app's functions, and compares them with the schema. `tsc` checks their
 * results and variables, but not the arguments that they spell out. The search knows no JavaScript, so its findings do
 * not stop a node.
 */
import { relative } from 'node:path';
import {
  buildASTSchema,
  FieldsOnCorrectTypeRule,
  GraphQLError,
  KnownArgumentNamesRule,
  KnownTypeNamesRule,
  parse,
  ProvidedRequiredArgumentsRule,
  ScalarLeafsRule,
  validate,
  ValuesOfCorrectTypeRule,
  type DocumentNode,
  type GraphQLSchema,
} from 'graphql';
import { inputMessage } from '#server/declarations/input-values.ts';
import type { FunctionsCode } from '#server/functions/messages.ts';

/** The rules that a changed schema can break. */
const rules = [
  FieldsOnCorrectTypeRule,
  KnownArgumentNamesRule,
  KnownTypeNamesRule,
  ProvidedRequiredArgumentsRule,
  ScalarLeafsRule,
  ValuesOfCorrectTypeRule,
];

/** A string without escapes. */
const literal = String.raw`(?<quote>['"\x60])(?<text>[^\\]*?)\k<quote>`;
const receiver = String.raw`(?:\bclient|\boperator|\.as\([^()]*\))\s*\.(?:query|mutate|execute)(?:<[^()]*>)?\(\s*`;
const inCall = new RegExp(String.raw`${receiver}${literal}\s*[,)]`, 'dg');
const namedInCall = new RegExp(String.raw`${receiver}(\w+)\s*[,)]`, 'g');
const inConstant = new RegExp(String.raw`\bconst (?<name>\w+)\s*=\s*${literal}(?!\s*[+.])`, 'dg');

/** Returns a warning for each mistake, with its file and line. `folder`: the paths are relative to it. */
export function mistakesInDocuments({ texts }: FunctionsCode, typeDefs: DocumentNode, folder: string): string[] {
  const documents = Object.entries(texts).flatMap(([file, source]) =>
    documentsIn(source).map((document) => ({ file, source, ...document })),
  );
  // `up` calls this after each change of the schema, and many apps have no document.
  if (documents.length === 0) return [];
  const schema = buildASTSchema(typeDefs, { assumeValid: true });
  return documents.flatMap(({ file, source, text, start }) =>
    errorsOf(text, schema).map((error) => {
      const line = source.slice(0, start + (error.positions?.[0] ?? 0)).split('\n').length;
      return `${relative(folder, file)}:${line}: this operation will fail: ${inputMessage(error)}`;
    }),
  );
}

/** The strings that a client gets, directly or by the name of a constant. */
function documentsIn(source: string): readonly { readonly text: string; readonly start: number }[] {
  // Spaces keep the positions.
  const code = source.replaceAll(/^[ \t]*(\/\/|\/?\*).*/gm, (comment) => ' '.repeat(comment.length));
  const names = new Set(code.matchAll(namedInCall).map(([, name]) => name));
  const constants = code.matchAll(inConstant).filter(({ groups }) => names.has(groups?.['name']));
  return [...code.matchAll(inCall), ...constants]
    .map(({ groups, indices }) => ({ text: groups?.['text'] ?? '', start: indices?.groups?.['text']?.[0] ?? 0 }))
    .filter(({ text }) => !text.includes('${'))
    .toSorted((one, other) => one.start - other.start);
}

function errorsOf(text: string, schema: GraphQLSchema): readonly GraphQLError[] {
  try {
    return validate(schema, parse(text), rules);
  } catch (error) {
    // The text may be SQL for another client.
    if (error instanceof GraphQLError) return [];
    throw error;
  }
}
