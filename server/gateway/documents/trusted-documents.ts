import { clientDocuments } from '#schema/client-documents.ts';
import { isLinkDocument } from '#schema/link-documents.ts';
import type { ClientRole } from '#server/config/config.ts';
import { badRequest, requestError } from '../client-errors.ts';
import type { GatewayConfig } from '../gateway-config.ts';
import { RememberedDocuments } from './remembered-documents.ts';

/** How a request names its document: by its text, or by the id of one that the node knows. None of this has been checked. */
export interface AskedDocument {
  readonly query?: unknown;
  /** As proposed for GraphQL over HTTP. */
  readonly documentId?: unknown;
  /** As Apollo's clients send it: `{ persistedQuery: { sha256Hash } }`. */
  readonly extensions?: unknown;
}

/** Documents that clients may request by id. If the node accepts only these, operators may still send others. */
export class TrustedDocuments {
  readonly #texts: ReadonlyMap<string, string>;
  readonly #only: boolean;
  #trustedTexts: ReadonlySet<string> | null = null;
  readonly #remembered = new RememberedDocuments();

  constructor(trusted: GatewayConfig['trustedDocuments']) {
    this.#texts = trusted?.texts ?? new Map<string, string>();
    this.#only = trusted?.only ?? false;
  }

  /** The memory of the texts that clients have persisted. */
  get bytes(): number {
    return this.#remembered.bytes;
  }

  /** The text of the document; undefined if the request names none. Throws GraphQLError if the document is unknown or not allowed. */
  textOf(asked: AskedDocument, role: ClientRole): string | undefined {
    const id = idOf(asked);
    const hash = hashOf(asked.extensions);
    const known = id === null ? undefined : this.#texts.get(id);
    if (known !== undefined) return known;
    const sent = typeof asked.query === 'string' && asked.query !== '' ? asked.query : undefined;
    if (sent === undefined) {
      if (id === null) return undefined;
      const remembered = id === hash ? this.#remembered.get(id) : undefined;
      if (remembered !== undefined) return remembered;
      // Apollo's clients and urql recognize this message and then send the text. Some of them expect the status 200.
      if (id === hash) throw requestError('PERSISTED_QUERY_NOT_FOUND', 'PersistedQueryNotFound', { status: 200 });
      const message = `there is no trusted document with the id ${JSON.stringify(id.slice(0, 100))}`;
      throw requestError('PERSISTED_QUERY_NOT_FOUND', message);
    }
    if (!this.#only) {
      if (typeof hash === 'string' && !this.#remembered.add(hash, sent))
        throw badRequest('extensions.persistedQuery.sha256Hash is not the SHA-256 of the query');
      return sent;
    }
    if (this.mayRun(sent, role)) return sent;
    const message =
      'this node accepts only trusted documents, by `documentId`; other documents need a token with the role operate';
    throw requestError('FORBIDDEN', message, { status: 403 });
  }

  /** Whether clients with this role may execute the document with this text. */
  mayRun(text: string, role: ClientRole): boolean {
    if (!this.#only || role === 'operate') return true;
    this.#trustedTexts ??= new Set([...clientDocuments, ...this.#texts.values()]);
    return this.#trustedTexts.has(text) || isLinkDocument(text);
  }
}

/** The id without its prefix `sha256:`, which the files of trusted documents leave out. */
function idOf({ documentId, extensions }: AskedDocument): string | null {
  const id = documentId ?? hashOf(extensions);
  return typeof id === 'string' ? id.replace(/^sha256:/, '') : null;
}

function hashOf(extensions: unknown): unknown {
  const { persistedQuery } = (extensions ?? {}) as {
    readonly persistedQuery?: { readonly sha256Hash?: unknown } | null;
  };
  return persistedQuery?.sha256Hash;
}
