import { useState } from 'react';
import { newKey } from '#server/client/idempotency-key.ts';
import { keepsKey } from '../../connection/failure.ts';
import { useAction } from '../../parts/use-action.ts';
import type { Outcome } from './perform.ts';

/** Content to be written, with the idempotency key that makes all attempts one mutation. */
export type Attempt<Content> = Content & { readonly key: string };

/**
 * Sends content under an idempotency key. While the outcome of an attempt is unknown, the same content is sent again with the same key, so
 * that it takes effect once.
 */
export class Attempts<Content extends object> {
  private readonly isSame: (left: Content, right: Content) => boolean;
  private unsure: { readonly content: Content; readonly attempt: Attempt<Content> } | null = null;

  constructor(isSame = (left: Content, right: Content) => JSON.stringify(left) === JSON.stringify(right)) {
    this.isSame = isSame;
  }

  async send<Data>(
    content: Content,
    send: (attempt: Attempt<Content>) => Promise<Outcome<Data>>,
  ): Promise<Outcome<Data>> {
    const last = this.unsure;
    const isRepeated = last !== null && this.isSame(last.content, content);
    const next = isRepeated ? last : { content, attempt: { ...content, key: newKey() } };
    const outcome = await send(next.attempt);
    this.unsure = 'failure' in outcome && keepsKey(outcome.failure, isRepeated) ? next : null;
    return outcome;
  }
}

/** `useAction` for a form whose content takes effect once, however often it is sent. */
export function useSending<Content extends object>() {
  const [attempts] = useState(() => new Attempts<Content>());
  const { run, ...state } = useAction();
  /** `then` gets the outcome. */
  const send = <Data>(
    content: Content,
    act: (attempt: Attempt<Content>) => Promise<Outcome<Data>>,
    then: (outcome: Outcome<Data>) => void,
  ): void =>
    run(async () => {
      const outcome = await attempts.send(content, act);
      then(outcome);
      if ('failure' in outcome) throw new Error(outcome.failure.text);
    });
  return { ...state, send };
}
