import { AsyncLocalStorage } from 'node:async_hooks';
import type { FieldNode } from 'graphql';

/**
 * The field whose resolver is at work, also after it has waited for a value. It is set only while an operation searches for what is missing in
 * memory, so answers from memory do not pay for it.
 */
export const askingField = new AsyncLocalStorage<FieldNode | undefined>();
