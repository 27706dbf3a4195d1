import { AsyncLocalStorage } from 'node:async_hooks';
import type { FieldNode } from 'graphql';

/**
 * The field whose resolver is at work, also after it has waited for a value. It is set only once a run has had to wait, so answers from memory do not
 * pay for it. Operations share time slices, so it may be that of another run.
 */
export const askingField = new AsyncLocalStorage<
  { readonly run: object; readonly field: FieldNode | undefined } | undefined
>();
