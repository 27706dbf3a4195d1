import type { Value } from './app.ts';

export interface Link {
  readonly how: 'add' | 'remove' | 'set';
  readonly field: string;
  readonly to: string | null;
  readonly rank?: number | undefined;
}

/** What a mutation asks for one entity. */
export interface Change {
  readonly act: 'create' | 'update' | 'delete';
  readonly type: string;
  readonly tag: string;
  readonly values: Readonly<Record<string, Value>>;
  readonly links: readonly Link[];
}

export function deletionOf({ tag, type }: Pick<Change, 'tag' | 'type'>): Change {
  return { act: 'delete', type, tag, values: {}, links: [] };
}
