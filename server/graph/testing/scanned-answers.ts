/** The answers that a database gives, found by checking every entity, and without time slices. */
import type { StoreResult } from '../cache-key.ts';
import { foundSteps } from '../query/found-answer.ts';
import { indexedSteps } from '../query/indexed-answer.ts';
import type { Steps } from '../query/steps.ts';

export function foundAnswer(...asked: Parameters<typeof foundSteps>): StoreResult {
  return atOnce(foundSteps(...asked));
}

export function indexedAnswer(...asked: Parameters<typeof indexedSteps>): StoreResult {
  return atOnce(indexedSteps(...asked));
}

function atOnce<Result>(steps: Steps<Result>): Result {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}
