import { GraphQLError, validate, parse, type GraphQLSchema, type DocumentNode } from 'graphql';
import { LRUCache } from 'lru-cache';
import { documentCacheBytes } from '#server/config/memory.ts';
import { ownCopy } from '#server/graph/heap-bytes.ts';
import { hashOfText } from '#server/graph/mix.ts';
import { located } from '../client-errors.ts';
import { CompiledDocument } from './compiled-document.ts';
import { documentLinesMax, limitExceeded, documentLimitErrors, documentTokensMax } from './document-limits.ts';
import { fieldConflicts } from './field-conflicts.ts';
import { literalLimitErrors } from './input-limits.ts';
import { SeenRequests } from './seen-requests.ts';
import { validationRules } from './validation-rules.ts';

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
  readonly #documents: LRUCache<string, CompiledDocument>;
  readonly #seen = new SeenRequests();

  constructor(options: { readonly schema: GraphQLSchema; readonly depthMax: number; readonly bytesMax?: number }) {
    this.#schema = options.schema;
    this.#depthMax = options.depthMax;
    this.#documents = new LRUCache({
      maxSize: options.bytesMax ?? documentCacheBytes.max,
      sizeCalculation: ({ memory }) => memory.bytes,
    });
  }

  get bytes(): number {
    return this.#documents.calculatedSize;
  }

  /** Returns the errors of the document, with code and status 400, if it may not be executed. */
  compile(text: string): CompiledDocument | readonly GraphQLError[] {
    const known = this.#documents.get(text);
    if (known !== undefined) return known;
    const lines = linesOf(text);
    if (lines > documentLinesMax) return [limitExceeded(`The document has more than ${documentLinesMax} lines.`)];
    const isCacheable = text.length <= cachedTextCharactersMax;
    // The text may have been cut from a URL.
    const node = parsed(isCacheable ? ownCopy(text) : text);
    if (node instanceof GraphQLError) return [badInput(node)];
    const limits = [...documentLimitErrors(node, this.#depthMax), ...literalLimitErrors(node)];
    if (limits.length > 0) return limits;
    // For each error, graphql-js counts the lines of the document, and searches the schema for similar names.
    const maxErrors = lines > 1_000 || !isCacheable ? 5 : 50;
    const invalid = validate(this.#schema, node, validationRules, { maxErrors });
    const errors = invalid.length > 0 ? invalid : fieldConflicts(this.#schema, node, maxErrors);
    if (errors.length > 0) return errors.map(badInput);
    const document = new CompiledDocument(this.#schema, node);
    if (isCacheable && this.#seen.ask(hashOfText(text))) this.#keep(document);
    return document;
  }

  #keep(document: CompiledDocument): void {
    const { memory, text } = document;
    this.#documents.set(text, document);
    memory.onChange = () => {
      if (this.#documents.peek(text) !== document) return;
      // The cache measures only what is added.
      this.#documents.delete(text);
      if (!memory.isFull) this.#documents.set(text, document);
    };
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
