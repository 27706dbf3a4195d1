import { parseJson } from '#server/import-export/text/parse-json.ts';
import { TextFileError } from '#server/import-export/text/text-file-error.ts';
import type { Config } from './config.ts';
import type { ConfigSource, Given } from './config-source.ts';

const documentsMax = 10_000;
const onlyTrusted = new Map(Object.entries({ any: false, trusted: true }));
const idPattern = /^[\w.:-]{1,200}$/;
const allowed = `a JSON object of at most ${documentsMax} GraphQL documents, each by an id of 1 to 200 letters, digits, "_", ".", ":" and "-"`;

/** Documents that clients may name by id: a JSON object, as graphql-codegen and Relay write it, or Apollo's manifest. Null: no file. */
export function readTrustedDocuments(source: ConfigSource): Config['trustedDocuments'] {
  const only = source.read('documents', 'any or trusted', (text) => onlyTrusted.get(text) ?? null) ?? false;
  const file = source.text('trustedDocuments');
  const text = file === null ? null : source.fileText(file);
  if (file === null && only)
    source.problems.push(
      '--documents (INSTAFACE_DOCUMENTS) is trusted; needed with it: --trusted-documents (INSTAFACE_TRUSTED_DOCUMENTS), the file that holds them',
    );
  if (file === null || text === null) return null;
  return Object.freeze({ texts: readTexts(source, file, text), only });
}

function readTexts(source: ConfigSource, file: Given, text: string): ReadonlyMap<string, string> {
  const texts = new Map<string, string>();
  const refuse = (reason: string): void => source.refuseFile(file, new TextFileError(file.text, reason), allowed);
  const documents = source.orProblem(file, () => documentsIn(parseJson(file.text, text)), allowed);
  for (const [id, document] of documents?.slice(0, documentsMax) ?? []) {
    const shown = JSON.stringify(id.slice(0, 100));
    if (!idPattern.test(id)) refuse(`the id ${shown} is not of that form`);
    else if (typeof document !== 'string') refuse(`the document ${shown} is no text`);
    // The prefix `sha256:` is not part of the id. It is removed from the ids in requests as well.
    else texts.set(id.replace(/^sha256:/, ''), document);
  }
  if (documents?.length === 0) refuse('it holds no documents');
  if (documents !== null && documents.length > documentsMax) refuse(`it holds ${documents.length} documents`);
  return texts;
}

/** Ids and documents, as graphql-codegen and Relay write them, or as the operations of Apollo's manifest. */
function documentsIn(value: unknown): readonly (readonly [id: string, document: unknown])[] {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return [];
  if (!('operations' in value) || !Array.isArray(value.operations)) return Object.entries(value);
  return value.operations.map((operation: unknown) => {
    const { id, body } = (operation ?? {}) as { readonly id?: unknown; readonly body?: unknown };
    return [String(id), body];
  });
}
