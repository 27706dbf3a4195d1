import { createContext } from 'react';
import { connect } from 'instaface/client';
import type { PeopleQuery } from './generated/graphql.ts';

/** Each tab has its own session, so that you can be two people. */
export const graph = connect('http://127.0.0.1:4000', { storage: 'session' });

/** Runs a change as a React action, and shows why it was refused. The action ends when the live queries show the change. */
export const Attempt = createContext((_change: () => Promise<unknown>): void => {});

export interface People {
  readonly me: NonNullable<PeopleQuery['me']>;
  readonly others: readonly { readonly id: string; readonly handle: string }[];
}

export function textIn(form: FormData, name: string): string {
  const value = form.get(name);
  return typeof value === 'string' ? value : '';
}
