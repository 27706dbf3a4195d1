import { GraphQLError, validate, parse, type GraphQLSchema, type DocumentNode } from 'graphql';
import { LRUCache } from 'lru-cache';
import { hashOfText } from '#server/graph/mix.ts';
import { located } from '../execution/client-errors.ts';
import { CompiledDocument } from './compiled-document.ts';
import { documentLinesMax, limitExceeded, documentLimitErrors, documentTokensMax } from './document-limits.ts';
import { fieldConflicts } from './field-conflicts.ts';
import { literalLimitErrors } from './input-limits.ts';
import { SeenRequests } from './seen-requests.ts';
import { validationRules } from './validation-rules.ts';

/** Tokens of all cached documents. With its compiled program, a document takes up to 400 bytes for each: 40 MB in total. */
const cachedTokensMax = 100_000;
const cachedTextCharactersMax = 32_768;

/**
 * Parses, validates and compiles texts. A document is cached when its text comes a second time. The least recently used one is evicted
 * first.
 *
 * Only valid documents are cached. Through its stack, an error would keep the whole request in memory in which it was found, a hundred
 * times as much as the text.
 */
export class DocumentCache {
  readonly #schema: GraphQLSchema;
  readonly #depthMax: number;
  readonly #documents = new LRUCache<string, CompiledDocument>({
    maxSize: cachedTokensMax,
    sizeCalculation: ({ node }) => node.tokenCount ?? 1,
  });
  readonly #seen = new SeenRequests();

  constructor(options: { readonly schema: GraphQLSchema; readonly depthMax: number }) {
    this.#schema = options.schema;
    this.#depthMax = options.depthMax;
  }

  /** Returns the errors of the document, with code and status 400, if it may not be executed. */
  compile(text: string): CompiledDocument | readonly GraphQLError[] {
    const known = this.#documents.get(text);
    if (known !== undefined) return known;
    const lines = linesOf(text);
    if (lines > documentLinesMax) return [limitExceeded(`The document has more than ${documentLinesMax} lines.`)];
    const node = parsed(text);
    if (node instanceof GraphQLError) return [badInput(node)];
    const limits = [...documentLimitErrors(node, this.#depthMax), ...literalLimitErrors(node)];
    if (limits.length > 0) return limits;
    // For each error, graphql-js counts the lines of the document, and searches the schema for similar names.
    const maxErrors = lines > 1_000 || text.length > cachedTextCharactersMax ? 5 : 50;
    const invalid = validate(this.#schema, node, validationRules, { maxErrors });
    const errors = invalid.length > 0 ? invalid : fieldConflicts(this.#schema, node, maxErrors);
    if (errors.length > 0) return errors.map(badInput);
    const document = new CompiledDocument(this.#schema, node);
    if (text.length <= cachedTextCharactersMax && this.#seen.ask(hashOfText(text))) this.#documents.set(text, document);
    return document;
  }
}

/** Counting stops beyond the limit. */
function linesOf(text: string): number {
  const lineEnd = /\r\n?|\n/g;
  let lines = 1;
  while (lines <= documentLinesMax && lineEnd.test(text)) lines += 1;
  return lines;
}

function parsed(text: string): DocumentNode | GraphQLError {
  try {
    return parse(text, { maxTokens: documentTokensMax });
  } catch (error) {
    if (error instanceof GraphQLError) return error;
    // The text is nested too deep for the recursive parser.
    if (error instanceof RangeError) return new GraphQLError('The document is nested too deep.');
    throw error;
  }
}

function badInput(error: GraphQLError): GraphQLError {
  return located(error, error.message, { code: 'BAD_INPUT', http: { status: 400, spec: true } });
}
