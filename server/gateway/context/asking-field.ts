import { AsyncLocalStorage } from 'node:async_hooks';
import type { FieldNode } from 'graphql';

interface Asking {
  /** Operations share time slices, so it may be another run. It is a number, since a timer or a socket may keep this object for long. */
  readonly run: number;
  readonly field: FieldNode | undefined;
  /** The notes on the list that it reads, if the request asks for plans. */
  readonly list?: object | undefined;
}

/** The field whose resolver is at work, also after it has waited for a value. It is set once a run has had to wait, so answers from memory do not pay for it. */
export const askingField = new AsyncLocalStorage<Asking | undefined>();
