/** What a document takes in memory. It grows, since its operations are compiled when they are needed. */
import { visit, type ASTNode, type DocumentNode, type Token } from 'graphql';
import { ownCopy } from '#server/graph/heap-bytes.ts';
import { documentBytes } from '../memory/estimates.ts';
import { SharedMemory } from '../memory/shared-memory.ts';

/** A document keeps no more than this of what is compiled from it. With `@include`, it may have thousands of variants. */
export const compiledBytesMax = 4 * 1024 * 1024;

export class DocumentMemory extends SharedMemory {
  /** Called after it has grown, or has become full. */
  onChange = (): void => {};
  #compiledBytes = 0;

  /** A full document leaves the cache. The requests that still use it compile it each for themselves. */
  get isFull(): boolean {
    return this.#compiledBytes > compiledBytesMax;
  }

  /** Counts something that was compiled from the document. Returns false if it must not be kept with it. */
  readonly keep = (bytes: number): boolean => {
    if (this.isFull) return false;
    this.#compiledBytes += bytes;
    this.grow(bytes);
    this.onChange();
    return true;
  };
}

/**
 * Removes from a parsed document what only the parser needs, and returns the bytes of the rest.
 *
 * Each token leads to the next, so the tree would keep all comments. A name or a string is a slice of the whole text,
 * which would stay in memory as long as that is a key in some cache. A list of one item has room for 17.
 */
export function compact(document: DocumentNode): number {
  for (let token: Token | null = document.loc?.startToken ?? null; token !== null;) {
    const { next }: Token = token;
    Object.assign(token, unlinked);
    token = next;
  }
  let nodes = 0;
  visit(document, {
    leave: (node) => {
      nodes += 1;
      for (const name in node) {
        const member: unknown = Reflect.get(node, name);
        if (name === 'value' && typeof member === 'string') Reflect.set(node, name, ownCopy(member));
        else if (Array.isArray(member)) Reflect.set(node, name, member.length === 0 ? none : member.slice());
      }
    },
  });
  const characters = document.loc?.source.body.length ?? 0;
  return documentBytes.itself + nodes * documentBytes.node + characters * documentBytes.character;
}

const unlinked = { prev: null, next: null, value: '' };
const none = Object.freeze([]);

/** The memory of arguments or variables once they are compiled. A fragment's are compiled wherever it is spread. */
export function compiledValueBytes(nodes: readonly ASTNode[] = []): number {
  let bytes = 0;
  const value = (): void => void (bytes += documentBytes.value);
  const text = ({ value: { length } }: { readonly value: string }): void =>
    void (bytes += documentBytes.value + length * documentBytes.character);
  const visitor = { Variable: value, ListValue: value, ObjectValue: value, ObjectField: value, NullValue: value };
  const ofScalars = { BooleanValue: value, IntValue: text, FloatValue: text, StringValue: text, EnumValue: text };
  for (const node of nodes) visit(node, { ...visitor, ...ofScalars });
  return bytes;
}
