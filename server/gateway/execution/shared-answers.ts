/**
 * Under rules, each person has cached responses of their own, so a popular page would be made once for each of them. But most people see it alike.
 * So the whole answer is also cached as one part, which they get if they agree with its decisions.
 */
import { oncePer } from '#server/graph/once-per.ts';
import { isPromise, type MaybePromise } from '../context/maybe-promise.ts';
import type { CompiledOperation } from '../documents/compiled-document.ts';
import { JsonText, type AnswerParts } from './answer-parts.ts';
import type { OperationRequest } from './operation-plan.ts';
import { newSelection } from './operation-program.ts';
import type { ProgramResult } from './program-run.ts';
import { CacheBenefit, wholeAnswer, type CachedPart, type PartKey } from './response-cache.ts';
import { policyOf } from '../context/run-policy.ts';

type Result = MaybePromise<ProgramResult>;

/** An answer is not shared if the JSON of its variables is longer. */
const variablesLengthMax = 512;
/** A hit still repeats the decisions, so it saves only as much as it costs to cache this many answers. */
const answersPerHit = 2;

const sharingOf = oncePer((_operation: CompiledOperation) => ({
  selection: newSelection(),
  benefit: new CacheBenefit(answersPerHit),
}));

/** Finds the answer that others have got to one request, or caches it for them. */
export class SharedAnswer {
  readonly #parts: AnswerParts;
  readonly #key: PartKey;
  readonly #benefit: CacheBenefit;
  #isWanted = false;

  /** The answer that this request shares with other callers. Null if the answer is not shared. */
  static of(request: OperationRequest, parts: AnswerParts): SharedAnswer | null {
    const { operation, role, settled, variableValues } = request;
    // The pieces of a deferred answer share what was settled, such as random numbers.
    if (!parts.isUnderRules || settled !== undefined) return null;
    const variables = JSON.stringify(variableValues ?? null);
    if (variables.length > variablesLengthMax) return null;
    const { selection, benefit } = sharingOf(operation);
    return new SharedAnswer(parts, { selection, id: wholeAnswer, variant: role + variables }, benefit);
  }

  private constructor(parts: AnswerParts, key: PartKey, benefit: CacheBenefit) {
    this.#parts = parts;
    this.#key = key;
    this.#benefit = benefit;
  }

  /** The result of the nth run. */
  result(nth: number, run: () => Result): Result {
    if (!policyOf(nth).sharesAnswer || !this.#parts.isUnderRules) return run();
    return nth === 1 ? this.#findOrMake(run) : this.#make(run);
  }

  #findOrMake(run: () => Result): Result {
    const [parts, benefit] = [this.#parts, this.#benefit];
    const cached = parts.find(this.#key);
    const agrees = cached !== null && parts.agreesWith(cached.decisions);
    if (cached !== null && agrees === true) {
      benefit.onHit();
      parts.use(cached);
      return resultOfPart(cached);
    }
    this.#isWanted = agrees === false && parts.isWanted(this.#key, cached) && benefit.admits();
    // It counts as wasted until hits pay for it.
    if (this.#isWanted) benefit.onWasted();
    return this.#make(run);
  }

  #make(run: () => Result): Result {
    if (!this.#isWanted) return run();
    const { value, text } = this.#parts.make(this.#key, run, completeData);
    return text === null ? value : resultOf(text);
  }
}

function completeData(result: Result): ProgramResult['data'] {
  return isPromise(result) || result.errors.length > 0 ? null : result.data;
}

/** The holders of a live query get the same object, so its text is digested once. */
const resultOfPart = oncePer(({ data }: CachedPart) => resultOf(data));

function resultOf(text: string): ProgramResult {
  return { data: new JsonText(text), errors: [], errorsLeftOut: 0, bytes: text.length };
}
